#!/usr/bin/env bash
# Creates the GitHub release, with the sources and the tarballs in OUT. Run it before any binary is published elsewhere.
# It is safe to run again: it completes a draft, and accepts a published release only if its files are the same.
# Usage: publish-sources.sh TAG OUT
set -euo pipefail
tag=$1 out=${2:?usage: publish-sources.sh TAG OUT}
notes=$(node "$(dirname "$0")/check-version.mjs" "$tag")
(cd "$out" && sha256sum -- *.tgz debian-sources.tar container-sources.tar >SHA256SUMS)

if ! is_draft=$(gh release view "$tag" --json isDraft --jq .isDraft); then
  gh release create "$tag" --draft --verify-tag --title "$tag" --notes "$notes"
elif [ "$is_draft" = false ]; then
  gh release download "$tag" --pattern SHA256SUMS --output - | cmp - "$out/SHA256SUMS" && exit
  echo "publish-sources: $tag is already published with different files; release a new version" >&2
  exit 1
fi
gh release upload "$tag" --clobber "$out"/*.tgz "$out"/*-sources.tar "$out/SHA256SUMS"
gh release edit "$tag" --draft=false
