# The first thing that runs on a lab host, which may have nothing of ours: finds this build of chaos and a Node, or takes
# them, and becomes the keeper. Home sets: build, platform, install (yes or no), timeout_s. Only lines that begin with
# "chaos-host:" are ours; the user's shell may have printed anything.
exec 3>&1
say() { printf '\nchaos-host: %s\n' "$*" >&3; }
base=${XDG_DATA_HOME:-$HOME/.local/share}/chaos

find_chaos() {
  others=
  # not `chaos`, which may be Chaos Toolkit's
  on_path=$(readlink -f "$(command -v chaoslab)")
  for chaos in "$base/$build" "${on_path%/dist/cli/main.js}" "$base"/*; do
    [ -f "$chaos/dist/cli/main.js" ] || continue
    its=$(cat "$chaos/dist/build-id" 2>/dev/null)
    [ "$its" != "$build" ] || return 0
    version=$(sed -n 's/.*"version": *"\([^"]*\)".*/\1/p' "$chaos/package.json")
    others=${others:-"$version (build ${its:-without --on}) in $chaos"}
  done
  return 1
}

find_node() {
  for node in node "$base/node"; do
    case $("$node" --version 2>/dev/null) in
      v20.19.* | v20.[2-9]?.* | v22.1[2-9].* | v22.[2-9]?.* | v2[3-9].* | v[3-9]?.*) return 0 ;;
    esac
  done
  return 1
}

# An archive in pieces, each after eight digits of its size: a connection that falls silent ends this as well.
pieces() {
  while size=$(timeout "$timeout_s" head -c 8) && [ "${size:-0}" -gt 0 ]; do
    timeout "$timeout_s" head -c "$size" || return
    say alive
  done
}

take() (
  mkdir -p "$base" && new=$(mktemp -d "$base/.new.XXXXXX") || exit
  trap 'rm -rf "$new"; rmdir "$base" 2>/dev/null' EXIT
  trap 'exit 1' HUP INT PIPE TERM
  # of one that was killed
  find "$base" -maxdepth 1 -name '.new.*' -mtime +0 -exec rm -rf {} +
  # tar would go on to the end of the archive
  [ "$(($(stat -f -c '%a * %S' "$new")))" -ge "$((lacks_mb << 20))" ] || { echo No space left >&2 && exit 1; }
  say send
  pieces | LC_ALL=C tar -xzm --no-same-owner -f - -C "$new" || exit
  # another command may have been faster
  for part in "$new"/*; do mv -T "$part" "$base/${part##*/}" 2>/dev/null || :; done
)

say base "$base"
lacks_mb=0
find_chaos || { lacks_mb=50 && say lacks-chaos "$others"; }
find_node || { lacks_mb=$((lacks_mb + 100)) && say lacks-node "$(node --version 2>/dev/null)"; }
if [ "$lacks_mb" != 0 ]; then
  [ "$(uname -sm)" = "$platform" ] || { say platform "$(uname -sm)" && exit 69; }
  [ "$install" = yes ] && take && find_chaos || exit 69
  # it says why it does not start
  find_node || { "$base/node" --version; exit 69; }
fi
say starts "$chaos"
exec "$node" "$chaos/dist/remote/far/keeper-main.js" "$timeout_s" 3>&-
