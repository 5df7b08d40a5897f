#!/usr/bin/env bash
# Builds the container image from OUT/installed (see verify.sh), and tries it without privileges. It then writes the image
# and the sources of its Debian packages to OUT. Further arguments go to docker build.
# Usage: build-container.sh OUT BASE [OPTION...]
set -euo pipefail
out=$1 base=${2:?usage: build-container.sh OUT BASE [OPTION...]}
scripts=$(dirname "$0")
image=chaos-release
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

docker build --file "$scripts/Dockerfile" --build-arg "BASE=$base" --tag "$image" "${@:3}" "$out/installed"

echo '--- as an ordinary user, with a mounted directory'
uid=$(id -u)
[ "$uid" != 0 ] || uid=60321
chown "$uid" "$work"
docker run --rm --network none --user "$uid:$uid" --volume "$work:/work" "$image" chaos run flaky-wan.yml
test "$(stat --format %u "$work"/reports/*flaky-wan*/report.html)" = "$uid"

echo '--- as a GitLab job: root runs a script from standard input'
echo 'set -e; mkdir /builds; cd /builds; chaos init; chaos run two-nodes.yml' |
  docker run --rm --network none --interactive "$image" sh

docker save --output "$out/container.tar" "$image"
docker run --rm --network none "$image" cat /var/lib/dpkg/status | node "$scripts/download-sources.mjs" "$out/container-sources.tar"
