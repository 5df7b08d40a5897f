#!/bin/sh
# Restores the newest complete snapshot into the empty server at site B.
set -eu
cd /snapshots
exec >>/var/log/snapshots.log

started=$(date +%s%3N)
# The names are timestamps, so the last one is the newest.
for newest in *.dump; do :; done
if [ -s partial ]; then echo "ignoring $(wc -c <partial) bytes of an incomplete snapshot"; fi
pg_restore --username=postgres --dbname=postgres --single-transaction "$newest"
echo "restored in $(($(date +%s%3N) - started)) ms a snapshot that was $((started - ${newest%.dump})) ms old"
