# usage: operate.sh create|migrate
set -e
v() {
  host=10.0.0.$1
  shift
  valkey-cli -e -h "$host" "$@"
}
case $1 in
  create)
    v 1 cluster addslotsrange 0 5460
    v 2 cluster addslotsrange 5461 10922
    v 3 cluster addslotsrange 10923 16383
    for n in 2 3 4; do v $n cluster meet 10.0.0.1 6379; done
    sleep 4
    v 4 cluster replicate "$(v 1 cluster myid)"
    ;;
  # This fails unless v4 has replaced v1.
  migrate) v 4 cluster migrateslots slotsrange 5460 5460 node "$(v 2 cluster myid)" ;;
esac
