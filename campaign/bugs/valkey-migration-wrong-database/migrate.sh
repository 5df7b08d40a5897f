# Migrates slot 3300 from v1 to v2, and overwrites a key of database 0 meanwhile.
# usage: migrate.sh DATABASE, where DATABASE gets a second key of that slot
set -e
v() {
  host=10.0.0.$1
  shift
  valkey-cli -e -h "$host" "$@"
}
v 1 cluster addslotsrange 0 8191
v 2 cluster addslotsrange 8192 16383
v 2 cluster meet 10.0.0.1 6379
until v 1 cluster info | grep -q state:ok && v 2 cluster info | grep -q state:ok; do sleep 1; done
v 1 set '{b}key' old
v 1 -n "$1" set '{b}other' x
v 1 cluster migrateslots slotsrange 3300 3300 node "$(v 2 cluster myid)"
sleep 0.5
v 1 set '{b}key' new
sleep 4
echo "database 0: $(v 2 get '{b}key'), database 1: $(v 2 -n 1 get '{b}key')" | tee /tmp/result
