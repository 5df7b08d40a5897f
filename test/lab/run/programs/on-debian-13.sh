# Usage: on-debian-13.sh CHECKOUT NODE, as root in a private mount namespace. Runs flaky-wan with seed 1 in the base image
# of Debian 13, with the given Node, the checkout at another path, and root's kernels and images.
set -e
trees=/var/cache/chaos/trees
layer=$("$2" -p 'JSON.parse(require("fs").readFileSync(process.argv[1])).layers[0]' "$(ls -t $trees/images/base@trixie-*.json | head -1)")
mount -t tmpfs none /media
mkdir /media/upper /media/work
mount -t overlay -o "lowerdir=$trees/layers/$layer,upperdir=/media/upper,workdir=/media/work" none /mnt
for each in proc sys dev; do mount --rbind "/$each" "/mnt/$each"; done
mkdir -p /mnt/srv/elsewhere /mnt/var/cache/chaos
mount --bind "$1" /mnt/srv/elsewhere
mount --bind /var/cache/chaos /mnt/var/cache/chaos
cp "$2" /mnt/usr/local/bin/node
exec chroot /mnt env -i PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root sh -c '
  cat /etc/debian_version
  cd /srv/elsewhere && node dist/cli/main.js run scenarios/flaky-wan.yml --seed 1 --quiet --out /tmp/run &&
    node dist/cli/main.js check /tmp/run --verbose'
