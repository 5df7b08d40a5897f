#!/bin/sh
# Mounts this client's volume on /mnt. TIMEOUT is in seconds.
set -e
name=$(hostname)

# timeo is in tenths of a second, and applies to each of the two attempts.
soft="soft,timeo=$((TIMEOUT * 5)),retrans=1"

# All nodes share one kernel, so each NBD client needs its own device number.
mount_nbd() {
  number=$1
  shift
  mknod "/dev/nbd$number" b 43 $((number * 32))
  nbd-client storage "/dev/nbd$number" -name "$name" "$@"
  mount -t ext4 "/dev/nbd$number" /mnt
}

case $name in
  nfs4-hard) mount -t nfs -o vers=4.1,hard storage:/ /mnt ;;
  nfs4-soft) mount -t nfs -o "vers=4.1,$soft" storage:/ /mnt ;;
  nfs3-soft) mount -t nfs -o "vers=3,nolock,$soft" storage:/srv/nfs /mnt ;;
  nbd) mount_nbd 0 ;;
  nbd-timeout) mount_nbd 1 -timeout "$TIMEOUT" ;;
esac
# This waits for the end of the NFS server's grace period.
touch "/mnt/$name"

# For logs/<node>/exec.log: the effective options.
grep ' /mnt ' /proc/mounts
