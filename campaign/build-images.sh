#!/bin/bash
# Builds the images of the campaign from Debian's testing release, and imports them as campaign/NAME.
# usage: build-images.sh [NAME...]
# It needs root, mmdebstrap and buildah. The image of etcd also needs Go, because Debian's etcd is two releases behind.
set -euo pipefail
checkout=$(realpath "$(dirname "$0")/..")
ETCD_VERSION=v3.7.5
declare -A PACKAGES=(
  [frr]='frr tini'
  [bird]=bird3
  [keepalived]=keepalived
  [openvswitch]=openvswitch-switch
  [etcd]=''
  [valkey]='valkey-server valkey-sentinel'
  [patroni]='patroni python3-etcd postgresql'
)
names=("$@")
(($#)) || names=("${!PACKAGES[@]}")

cd "$(mktemp -d)"
trap 'rm -rf --one-file-system "$PWD"' EXIT
buildah=(buildah --root "$PWD/storage" --runroot "$PWD/run" --storage-driver vfs)

apt_settings=$(apt-config dump | grep -E '^Acquire::(https?::|Check-)' || echo 'Acquire::Retries "3"')
mmdebstrap --variant=apt --include=iproute2,iputils-ping,procps,curl,mount --dpkgopt=force-unsafe-io --skip=cleanup/apt/lists \
  --aptopt="$apt_settings" --keyring="$checkout/src/base/linux/debian/debian-archive.gpg" \
  forky base "${CHAOS_DEBIAN_MIRROR:-http://deb.debian.org/debian}"
# Debian's packages would start their daemons during the installation.
printf '#!/bin/sh\nexit 101\n' | install -m 755 /dev/stdin base/usr/sbin/policy-rc.d

build_etcd() {
  mkdir -p etcd-main && cd etcd-main
  echo 'package main; import ("os"; "go.etcd.io/etcd/server/v3/etcdmain"); func main() { etcdmain.Main(os.Args) }' >main.go
  go mod init etcd-main
  go get "go.etcd.io/etcd/server/v3/etcdmain@$ETCD_VERSION"
  CGO_ENABLED=0 go build -o "$1/usr/bin/etcd"
}

for name in "${names[@]}"; do
  container=$("${buildah[@]}" from scratch)
  root=$("${buildah[@]}" mount "$container")
  cp -a base/. "$root"
  if [ "$name" = etcd ]; then
    (build_etcd "$root")
  else
    "${buildah[@]}" run --isolation chroot "$container" \
      sh -c "DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends ${PACKAGES[$name]}"
  fi
  rm -rf "$root"/var/lib/apt/lists/* "$root"/var/cache/apt/* "$root"/usr/share/{doc,locale,man}
  "${buildah[@]}" config --cmd 'sleep infinity' --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "$container"
  "${buildah[@]}" commit --rm --disable-compression "$container" "docker-archive:$name.tar:campaign/$name"
  node "$checkout/dist/cli/main.js" images import "$name.tar" --as "campaign/$name"
  rm "$name.tar"
done
