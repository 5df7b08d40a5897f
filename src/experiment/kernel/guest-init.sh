# The guest's init, PID 1 of the embedded kernel (see guest-command.ts). Its arguments are the engine's command line.
# It runs in a new network namespace, because the initial one is full of fallback tunnels. The guest's root is a
# read-only host directory under a tmpfs overlay. Directories where earlier runs or other users may have left files are
# hidden. Starting a process costs 10-20 ms in the guest, so this script starts as few as possible.
#
# Host directories are passed as file descriptors of the kernel process with fixed numbers. This keeps host paths off the
# kernel's command line, which nodes can read. With image layers, the root is passed this way too.
#   4: this directory   5: dist of chaos   6: node_modules   7: the run directory   8: the directory of Node
#   10: Docker programs   12 and higher: image layers
set -e
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
# Since version 2.39, mount(8) uses new system calls that cannot pass a path to hostfs.
export LIBMOUNT_FORCE_MOUNT2=always
# A packaged kernel has its drivers as modules in a separate directory. Even overlayfs is one of them.
[ -z "$chaos_modules" ] || insmod "$chaos_modules"/*/kernel/fs/overlayfs/overlay.ko
mount -t tmpfs -o mode=755 tmpfs /run
mkdir /run/upper /run/work /run/root
# Use only shell builtins: a process per layer would slow down the start.
# Mount with noatime: access times on shared files would make the first run after a change differ from later runs.
fd=12
{
  IFS=:
  for layer in $chaos_layers; do
    echo "layer /run/root/layers/$layer hostfs X-mount.mkdir,ro,noatime,/proc/self/fd/$fd/. 0 0"
    fd=$((fd + 1))
    CHAOS_LAYERS=${CHAOS_LAYERS:+$CHAOS_LAYERS:}/layers/$layer
  done
  unset IFS
} >/run/fstab
# mount(8) needs /proc to see the existing mounts.
mount -t proc proc /proc
mount -a -T /mnt/guest.fstab -T /run/fstab
if [ -n "$chaos_modules" ]; then
  mkdir -p /run/root/usr/lib/modules
  mount --bind "$chaos_modules" /run/root/usr/lib/modules
fi
# For a private Docker daemon, mount the disk with its images and the directory with extra programs (descriptor 10).
if [ -n "$chaos_docker" ]; then
  mkdir /run/root/chaos/images /run/root/chaos/programs
  mount -r -t ext4 -o noload /dev/ubda /run/root/chaos/images
  mount -r -t hostfs -o /proc/self/fd/10/. none /run/root/chaos/programs
fi
cd /run/root
pivot_root . mnt
umount -l /mnt
mkdir -p /run/lock /var/lib /var/log /var/cache /var/spool
ln -s /proc/self/fd /dev/fd
echo '{"type":"module"}' >/chaos/package.json
echo lab >/proc/sys/kernel/hostname
ip link set dev lo up
unset LIBMOUNT_FORCE_MOUNT2 chaos_modules chaos_docker chaos_layers fd layer
export CHAOS_LAYERS HOME=/root LANG=C.UTF-8 TZ=UTC TERM=dumb USER=root LOGNAME=root SHELL=/bin/sh
cd /run-dir
set +e
exec 3</dev/tty1 4>/dev/tty1
# From here on, no process can mount host directories, load modules, or open the engine's console.
closed=/sys/module/um_arch/parameters/closed
if [ -e "$closed" ]; then
  echo Y >"$closed"
  echo 1 >/proc/sys/kernel/modules_disabled
fi
(
  # With the warp clock, the engine's own work then has no effect on the lab (kernel patch 0020).
  engine=/sys/module/um_time/parameters/engine
  [ ! -e "$engine" ] || echo Y >"$engine"
  exec "$@" <&3 >&4 3<&- 4>&-
)
# The runner reads this line from the console (embedded.ts).
echo "chaos-engine-ended $?"
# No sync is needed, because hostfs writes /run-dir through to the host.
echo o >/proc/sysrq-trigger
# The kernel halts when this shell first waits. As PID 1, the shell must not exit before that.
exec sleep infinity
