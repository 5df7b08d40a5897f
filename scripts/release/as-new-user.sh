#!/usr/bin/env bash
# Runs the bash script on standard input as a new user, who has an empty home, no sudo, no compiler and no /var/cache/chaos.
# Run it as root. The user and its files exist only in a private mount namespace.
# Usage: as-new-user.sh REGISTRY [--no-user-namespaces] < SCRIPT
set -euo pipefail
registry=${1:?usage: as-new-user.sh REGISTRY [--no-user-namespaces] < SCRIPT}

if [ -z "${NEW_USER_DIRECTORY:-}" ]; then
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  NEW_USER_DIRECTORY=$work unshare --mount --propagation private "$0" "$@"
  exit
fi

work=$NEW_USER_DIRECTORY uid=60321 home=$NEW_USER_DIRECTORY/home
chmod 755 "$work"
install -d -o "$uid" -g "$uid" "$home"
cat >"$work/script"

append_line() {
  [ -f "/etc/$1" ] || return 0
  { cat "/etc/$1" && echo "$2"; } >"$work/$1"
  mount --bind "$work/$1" "/etc/$1"
}
append_line passwd "newuser:x:$uid:$uid::$home:/bin/bash"
append_line group "newuser:x:$uid:"
append_line subuid newuser:3000000:65536
append_line subgid newuser:3000000:65536

[ ! -d /var/cache/chaos ] || mount -t tmpfs -o mode=755 empty /var/cache/chaos
for program in sudo cc gcc c++ g++ clang make; do
  if path=$(command -v "$program") && [ -x "$path" ]; then mount --bind /dev/null "$path"; fi
done

enter=()
if [ "${2:-}" = --no-user-namespaces ]; then
  # Linux lets no process in a chroot create a user namespace. Bind mounts keep every path the same.
  mount -t tmpfs -o mode=755 root /mnt
  for path in /*; do
    if [ -L "$path" ]; then
      cp -P "$path" /mnt
    elif [ -d "$path" ] && [ "$path" != /mnt ]; then
      mkdir "/mnt$path" && mount --rbind "$path" "/mnt$path"
    fi
  done
  enter=(chroot /mnt)
fi

"${enter[@]}" setpriv --reuid "$uid" --regid "$uid" --clear-groups env --ignore-environment --chdir "$home" \
  "HOME=$home" "PATH=$home/.local/bin:$(dirname "$(command -v node)"):/usr/bin:/bin" \
  "npm_config_registry=$registry" "npm_config_prefix=$home/.local" \
  bash -euo pipefail "$work/script" </dev/null
