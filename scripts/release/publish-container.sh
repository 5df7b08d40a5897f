#!/usr/bin/env bash
# Pushes the image of build-container.sh as REGISTRY/REPOSITORY, with the tags X.Y.Z and latest. It is safe to run again.
# Usage: REGISTRY_USER=NAME REGISTRY_TOKEN=TOKEN publish-container.sh TAG OUT REGISTRY REPOSITORY
set -euo pipefail
tag=$1 out=$2 registry=$3 repository=${4:?usage: publish-container.sh TAG OUT REGISTRY REPOSITORY}

docker login "$registry" --username "$REGISTRY_USER" --password-stdin <<<"$REGISTRY_TOKEN"
docker load --input "$out/container.tar"
for version in "${tag#v}" latest; do
  # An image name cannot contain capital letters.
  name=$registry/${repository,,}:$version
  docker tag chaos-release "$name"
  docker push "$name"
done
