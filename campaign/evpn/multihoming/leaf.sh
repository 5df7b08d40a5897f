#!/bin/sh
# Creates the interfaces of leaf number $1. FRR's multihoming needs a VLAN-aware bridge, and a bond for each Ethernet segment.
set -e
port=eth2
if [ "$1" != 3 ]; then
  port=bond1
  ip -batch - <<END
link add bond1 type bond mode 802.3ad miimon 1000 ad_actor_system 44:38:39:ff:ff:01
link set eth2 down
link set eth2 master bond1
END
fi
ip -batch - <<END
address add 10.255.0.$1/32 dev lo
link add br0 type bridge vlan_filtering 1 vlan_default_pvid 0
link add vni10 master br0 type vxlan local 10.255.0.$1 dstport 4789 id 10 nolearning
link set vni10 type bridge_slave neigh_suppress on learning off
link set $port master br0
link add vlan10 link br0 type vlan id 10
address add 10.0.10.25$1/24 dev vlan10
END
bridge -batch - <<END
vlan add vid 10 dev br0 self
vlan add vid 10 dev vni10 pvid untagged
vlan add vid 10 dev $port pvid untagged
END
printf 'link set %s up\n' br0 vlan10 vni10 $port | ip -batch -
touch /run/leaf-ready
