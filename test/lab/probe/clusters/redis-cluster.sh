# redis-cluster.sh form | open|move|close LEDGER: forms the cluster, or migrates the slot of a ledger from m2 to m3.
set -eu
on() { host=10.0.0.$1; shift; redis-cli -e -h $host "$@"; }
if [ "$1" = form ]; then
  for member in 1 2 3 4; do until on $member ping; do sleep 0.5; done; done
  # m1 owns the slots of the ledgers "split" (4234) and "steady" (15968), m3 owns slot 0, and m2 owns all other slots.
  on 1 cluster addslots 4234 15968
  on 2 cluster addslotsrange 1 4233 4235 15967 15969 16383
  on 3 cluster addslots 0
  for member in 1 2 3; do on $member cluster set-config-epoch $member; done
  for member in 1 2 3; do on 4 cluster meet 10.0.0.$member 6379; done
  until on 4 cluster replicate "$(on 1 cluster myid)"; do sleep 0.5; done
  exit
fi
slot=$(on 2 cluster keyslot "$2")
case $1 in
open)
  on 3 cluster setslot $slot importing "$(on 2 cluster myid)"
  on 2 cluster setslot $slot migrating "$(on 3 cluster myid)"
  ;;
move) on 2 migrate 10.0.0.3 6379 '' 0 1000 keys $(on 2 cluster getkeysinslot $slot 10) ;;
close)
  target=$(on 3 cluster myid)
  for member in 3 2; do on $member cluster setslot $slot node "$target"; done
  ;;
esac
