#!/bin/sh
# The functions with which a container reports what it sees, as lines of the form "fact KEY = VALUE".
# `witness SCRIPT` runs a script with them. Built-in commands are preferred, because a new process is slow in the guest.
# shellcheck shell=dash disable=SC3045,SC2046,SC2086,SC2329,SC2317

fact() {
  local key=$1
  shift
  echo "fact $key = $*"
}

# Records the output of a command on one line, or the cause of its failure.
try() {
  local key=$1 output
  shift
  set -f
  if output=$("$@" 2>&1); then fact "$key" ok $output; else fact "$key" "failed: ${output##*: }"; fi
  set +f
}

# Each start of a container begins with this function, and ends with `serve` or an exit.
boot() {
  echo boot
  read -r HOST </proc/sys/kernel/hostname
  fact hostname "$HOST"
}

identity() {
  local key values
  while read -r key values; do
    case $key in Uid: | Gid: | Umask: | NoNewPrivs: | SigBlk: | Seccomp:) fact "status.${key%:}" $values ;; esac
    # Older versions of Docker do not know the newest capabilities.
    case $key in CapEff: | CapBnd: | CapAmb:) fact "status.${key%:}" "$(printf %x $((0x$values % (1 << 38))))" ;; esac
  done </proc/$$/status
  fact groups $(id -G | tr ' ' '\n' | sort -nu)
  fact directory "$PWD"
  tr '\0' '\n' </proc/$$/environ | sed 's/^\([^=]*\)=/fact env.\1 = /'
}

process() {
  local argument argv='' fd terminals='' parent
  for argument; do argv="${argv}[$argument]"; done
  fact argv "$argv"
  identity
  read -r _ _ _ parent _ </proc/$$/stat
  fact pid "is 1: $(($$ == 1)), child of 1: $((parent == 1))"
  for fd in 0 1 2; do [ ! -t $fd ] || terminals="$terminals $fd"; done
  fact terminals $terminals
  fact stdin "$(if read -r -t 0; then echo 'at its end'; else echo blocks; fi)"
  try reopen-stdout sh -c ': >>/dev/stderr'
  # The default process limit depends on the machine's memory, so the project that sets this limit reads it separately.
  sed -nE 's/^Max (open files|locked memory|core file size|stack size) +(\S+) +(\S+).*/fact limit.\1 = \2 \3/p' /proc/$$/limits
}

sysctls() { for name; do try "sysctl.$name" cat "/proc/sys/$name"; done; }

# Docker 20.10 numbers the interfaces of a container in random order, so they are identified by their subnets.
network() {
  local name address subnet mtu
  fact interfaces $(ls /sys/class/net)
  ip -o address show scope global | while read -r _ name _ address _; do
    read -r mtu <"/sys/class/net/$name/mtu"
    subnet=${address%[.:]*}
    fact "address.$subnet" "$address"
    fact "mtu.$subnet" "$mtu"
  done
  try routes sh -c "ip route | sed 's/ dev [^ ]*//; s/ src .*//' | sort"
  try /etc/hostname cat /etc/hostname
  try /etc/resolv.conf sh -c "grep '^[a-z]' /etc/resolv.conf | sort"
  awk '/^[0-9a-f:]/ { for (i = 2; i <= NF; i++) print "fact hosts." $i " = " $1 }' /etc/hosts
  try full-hostname hostname -f
}

# A key that is printed several times has a set of values.
names() {
  local name found
  for name; do
    found=$(getent ahosts "$name") || found='unknown STREAM'
    echo "$found" | while read -r address type _; do [ "$type" != STREAM ] || fact "name.$name" "$address"; done
  done
}

# Asks the resolver directly, as nginx and HAProxy do.
dns() {
  local name type=$1
  shift
  for name; do
    nslookup -type="$type" "$name" 127.0.0.11 2>&1 |
      awk -v key="fact dns.$type.$name =" '/^Name:/ { getline; print key, $2; n++ } /find/ { print key, $NF; n++ } END { if (!n) print key, "empty" }'
  done
}

address_of() { getent ahostsv4 "$1" | { read -r address _ && echo "$address"; }; }

reverse() { for name; do fact "reverse.$name" $(getent hosts "$(address_of "$name")" || echo unknown); done; }

# Connects to each HOST:PORT. Whether a missing peer causes a timeout or "no route" depends on the ARP cache.
reach() {
  local target answer
  for target; do
    {
      answer=$(printf 'GET /cgi-bin/who HTTP/1.0\r\n\r\n' | timeout 5 nc "${target%:*}" "${target##*:}" 2>&1)
      case $answer in
        *answer:*) answer=${answer##*answer: } ;;
        *refused*) answer=refused ;;
        *'bad address'*) answer='unknown name' ;;
        *'Network is unreachable'*) answer='no network' ;;
        *) answer='no answer' ;;
      esac
      fact "reach.$target" "$answer"
    } 2>/dev/null &
  done
  wait
}

files() {
  for path; do
    [ -e "$path" ] || { fact "file.$path" missing && continue; }
    find "$path" -exec stat -c 'fact file.%n = %F %a %u:%g' {} + 2>/dev/null
    find "$path" -type f -exec awk '{ print "fact line." FILENAME ":" FNR " = " $0 }' {} + 2>/dev/null
  done
}

write() { for path; do try "write.$path" sh -c "echo ${NAME:-someone} >>$path"; done; }

mounts() {
  for path; do
    awk -v path="$path" '$2 == path { n = split($4, all, ","); flags = $3
      for (i = 1; i <= n; i++) if (all[i] ~ /^(ro|noexec|nosuid|nodev|size=.*)$/) flags = flags " " all[i] }
      END { print "fact mount." path " = " flags }' /proc/mounts
  done
}

await() { until [ -e "$1" ]; do sleep 0.2; done; }

# Counts the starts of this container in its writable layer.
count_start() {
  STARTS=0
  [ ! -e /starts ] || read -r STARTS </starts
  STARTS=$((STARTS + 1))
  echo $STARTS >/starts
  fact starts $STARTS
}

# Waits until a restarted container serves again.
await_server() { until nc "$1" 7000 </dev/null 2>/dev/null; do sleep 0.2; done; }

serve() {
  for signal in ${SIGNALS-TERM INT USR1}; do
    # shellcheck disable=SC2064
    trap "fact stop-signal $signal; exit 0" $signal
  done
  httpd -p 7000 -h /www
  echo ready
  while :; do
    sleep 100000 &
    wait
  done
}

if [ "${0##*/}" = witness ]; then eval "$1"; fi
