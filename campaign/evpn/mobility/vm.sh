#!/bin/sh
# A virtual machine that runs behind leaf1 or leaf2. A change of the bond's active port moves it, and sends a gratuitous ARP.
ip -batch - <<END
link add bond0 address 02:00:00:00:00:01 type bond mode active-backup miimon 500
link set eth1 down
link set eth2 down
link set eth1 master bond0
link set eth2 master bond0
link set bond0 up
address add 10.0.10.1/24 dev bond0
route add 10.0.30.0/24 via 10.0.10.254
END
# The machine is not silent: it asks for its gateway's address every 10 s.
while sleep 10; do
  ip neighbor flush to 10.0.10.254
  ping -q -c 1 -W 1 10.0.10.254
done >/dev/null 2>&1 &
