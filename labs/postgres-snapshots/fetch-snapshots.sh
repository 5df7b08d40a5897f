#!/bin/sh
# Usage: fetch-snapshots.sh SECONDS
# Dumps site A's database over the WAN link at this interval. If a transfer takes longer, the next one starts at its end.
set -u
mkdir -p /snapshots && cd /snapshots || exit 1

# Let the users write first, so that even the first snapshot has some of their records.
sleep 30
while :; do
  sleep "$1" &
  started=$(date +%s%3N)
  # A snapshot gets its final name only when it is complete. The name is the time at which it was taken.
  if pg_dump --host=pg-a --username=postgres --format=custom --compress=0 --file=partial postgres; then
    mv partial "$started.dump"
    echo "snapshot of $(wc -c <"$started.dump") bytes complete after $(($(date +%s%3N) - started)) ms"
  fi
  wait
done
