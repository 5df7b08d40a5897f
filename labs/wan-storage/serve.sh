#!/bin/sh
# Exports /srv/nfs with NFS, and two ext4 images with NBD. LEASE is the NFSv4 lease time in seconds.
set -e

# Without NFSv4 delegations, read-volume.sh never has to wait for a client to return one.
sysctl -q fs.leases-enable=0

mkdir -p /srv/nfs
mount -t nfsd nfsd /proc/fs/nfsd
exportfs -o rw,sync,no_root_squash,no_subtree_check,fsid=0 '*:/srv/nfs'
rpcbind
rpc.mountd
# A new server opens no files during its grace period, which is 90 s by default.
rpc.nfsd --grace-time 10 --lease-time "$LEASE" 8

# The images still exist when the node starts again after a node-stop fault.
if [ ! -e /srv/nbd.img ]; then
  # Initialize the images fully, so that ext4 does not do it later over the WAN.
  mkfs.ext4 -q -b 4096 -E lazy_itable_init=0,lazy_journal_init=0 /srv/nbd.img 32M
  cp /srv/nbd.img /srv/nbd-timeout.img
fi
nbd-server
