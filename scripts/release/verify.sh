#!/usr/bin/env bash
# Publishes the packages in OUT to a temporary local registry, and tries them as two new users: with and without user
# namespaces. It also installs chaos into OUT/installed, for the container image. Run it as root.
# Usage: verify.sh OUT
set -euo pipefail
out=$(realpath "${1:?usage: verify.sh OUT}")
scripts=$(dirname "$(realpath "$0")")
port=4874
registry=http://127.0.0.1:$port
work=$(mktemp -d)

"$scripts/local-registry.sh" "$work" "$port" &
registry_pid=$!
trap 'kill "$registry_pid" || true; wait; rm -rf "$work"' EXIT
until [ -f "$work/npmrc" ] && curl --silent --fail --output /dev/null "$registry/-/ping"; do
  kill -0 "$registry_pid"
  sleep 1
done

npm_config_userconfig=$work/npmrc npm_config_registry=$registry node "$scripts/publish-npm.mjs" --wait-minutes 10 "$out"
"$scripts/as-new-user.sh" "$registry" <"$scripts/first-run.sh"
cat "$scripts/first-run.sh" "$scripts/try-package.sh" | "$scripts/as-new-user.sh" "$registry" --no-user-namespaces
npm install --global --prefix "$out/installed" --ignore-scripts --registry "$registry" chaos-orchestrator
