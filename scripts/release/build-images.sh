#!/usr/bin/env bash
# Builds and packs the images of the main labs, and downloads the Debian sources of their packages.
# Usage: build-images.sh OUT
set -euo pipefail
out=${1:?usage: build-images.sh OUT}
scripts=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
chaos() { node "$scripts/../../dist/cli/main.js" "$@"; }

images=(base engine linux bridge frr keepalived firewall)
chaos images build "${images[@]}"
chaos images export "$work/images.tar" "${images[@]}"
node "$scripts/pack.mjs" images "$work/images.tar" "$out"
tar -xOf "$work/images.tar" --wildcards '*/var/lib/dpkg/status' |
  node "$scripts/download-sources.mjs" "$out/debian-sources.tar"
