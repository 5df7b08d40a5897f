#!/usr/bin/env bash
# Builds the embedded kernel twice, and packs it with its source if both builds are identical.
# Usage: build-kernel.sh OUT
set -euo pipefail
out=${1:?usage: build-kernel.sh OUT}
scripts=$(dirname "$0")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

for build in first second; do
  node "$scripts/../../dist/cli/main.js" kernel build --series 7.3 --into "$work/$build"
done
if ! cmp "$work"/first/*/linux "$work"/second/*/linux; then
  echo 'build-kernel: the kernel build is not reproducible' >&2
  exit 1
fi
node "$scripts/pack.mjs" kernel "$work/first" "$out"
