#!/bin/sh
# Unpacks QEMU and a guest system from the distribution's packages into ./vm. It installs nothing.
set -eu
here=$(dirname "$0")
programs='qemu-system-x86 qemu-system-common qemu-system-data seabios busybox-static bird2 keepalived'
depends() { apt-cache depends "$1" | awk -v prefix="$2" '$1 == "Depends:" && index($2, prefix) == 1 { print $2; exit }'; }
kernel=$(depends linux-image-cloud-amd64 linux-image)
# Ubuntu has other names, and a separate package for the modules.
[ -n "$kernel" ] || kernel=$(depends linux-image-virtual linux-image)
# shellcheck disable=SC2046,SC2086
apt-get download -qq $programs "$kernel" $(depends "$kernel" linux-modules) \
  $(apt-get install --simulate --no-install-recommends $programs | awk '$1 == "Inst" && $2 ~ /^lib/ { print $2 }')
for package in ./*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x --keep-directory-symlink --one-top-level=all; done

locate() { find all -type f -name "$1" | head -n 1; }
# Copies a program into DIRECTORY/bin and its libraries into DIRECTORY/lib.
copy() {
  mkdir -p "$2/bin" "$2/lib"
  program=$(find all -type f -path "*bin/$1")
  cp "$program" "$2/bin"
  LD_LIBRARY_PATH=all/usr/lib/x86_64-linux-gnu:all/lib/x86_64-linux-gnu ldd "$program" |
    grep -o '[^[:space:]]*/[^[:space:]]*' | xargs -r cp -L -t "$2/lib"
}
copy qemu-system-x86_64 vm
cp "$(locate 'vmlinuz-*')" vm/kernel
for name in bios-256k.bin linuxboot_dma.bin kvmvapic.bin accel-tcg-x86_64.so; do
  [ -z "$(locate "$name")" ] || cp "$(locate "$name")" vm
done

for name in bird keepalived; do copy "$name" guest; done
cp "$(find all -type f -path "*/bin/busybox" ! -path "*/share/*")" guest/bin
ln -s lib guest/lib64
install -m 755 "$here/init" guest/init
for name in virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci failover net_failover virtio_net llc stp bridge; do
  module=$(locate "$name.ko*")
  case $module in
    '') continue ;;
    *.xz) xz -dc "$module" ;;
    *.zst) zstd -dc "$module" ;;
    *) cat "$module" ;;
  esac >"guest/$name.ko"
  echo "$name" >>guest/modules
done
(cd guest && find . | bin/busybox cpio -o -H newc) >vm/initramfs
