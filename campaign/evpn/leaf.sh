#!/bin/sh
# Creates the interfaces of leaf number $1, as in "Linux Interface Configuration" of FRR's EVPN manual.
ip -batch - <<END
address add 10.255.0.$1/32 dev lo
link add red up type vrf table 1100
link add br5000 master red address 02:00:00:00:50:0$1 type bridge
link set br5000 addrgenmode none
link add vni5000 master br5000 type vxlan local 10.255.0.$1 dstport 4789 id 5000 nolearning
link set vni5000 addrgenmode none
link set vni5000 type bridge_slave neigh_suppress on learning off
link set vni5000 up
link set br5000 up
link add br10 master red address 02:00:00:00:10:00 type bridge
link add vni10 master br10 type vxlan local 10.255.0.$1 dstport 4789 id 10 nolearning
link set vni10 addrgenmode none
link set vni10 type bridge_slave neigh_suppress on learning off
link set eth2 master br10
address add 10.0.10.254/24 dev br10
link set vni10 up
link set br10 up
END
