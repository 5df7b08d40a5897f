# Forms the cluster, writes 100 keys to v1, and starts to migrate their slot (3300) to v2.
set -e
v() {
  host=10.0.0.$1
  shift
  valkey-cli -e -h "$host" "$@"
}
v 1 cluster addslotsrange 0 8191
v 2 cluster addslotsrange 8192 16383
v 2 cluster meet 10.0.0.1 6379
v 3 cluster meet 10.0.0.2 6379
sleep 4
target=$(v 2 cluster myid)
v 3 cluster replicate "$target"
sleep 2
seq -f 'set {b}%g x' 100 | v 1 >/dev/null
v 1 cluster migrateslots slotsrange 3300 3300 node "$target"
