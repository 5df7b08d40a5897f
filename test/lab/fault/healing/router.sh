ip -batch - <<END
link add link eth1 name vlan10 up type vlan id 10
link add link vlan10 name inner up type vlan id 11
link add link eth1 name unused up type vlan id 12
link set unused down
link add link eth1 name mac0 address 02:00:00:00:00:01 up type macvlan
link add red address 02:00:00:00:00:02 up type vrf table 10
link add link eth1 name vlan20 master red up type vlan id 20
link add bond0 address 02:00:00:00:00:03 type bond mode active-backup miimon 500
link set eth2 down
link set eth2 master bond0
link set bond0 up
link add br0 address 02:00:00:00:00:04 up type bridge
link set eth3 master br0

address add 10.0.0.1/24 dev eth1
address add fd00::1/64 dev eth1 nodad
address add fe80::1/64 dev eth1 nodad
address add 10.0.10.1/24 dev vlan10
address add fd00:10::1/64 dev vlan10 nodad
address add 10.0.11.1/24 dev inner
address add 10.0.13.1/24 dev mac0
address add 10.0.20.1/24 dev vlan20
address add fd00:20::1/64 dev vlan20 nodad
address add 10.0.30.1/24 dev bond0
address add 10.0.40.1/24 dev br0
END
# Next-hop objects need carrier.
sleep 2
ip -batch - <<END
nexthop add id 1001 via 10.0.10.2 dev vlan10
nexthop add id 1002 via fd00:10::2 dev vlan10
nexthop add id 1003 via 10.0.13.2 dev mac0
nexthop add id 1004 via 10.0.30.2 dev bond0
nexthop add id 1005 via 10.0.40.2 dev br0
nexthop add id 1006 encap mpls 100 via 10.0.0.2 dev eth1
nexthop add id 1010 group 1005/1001,3/1004
nexthop add id 1011 group 1001/1003 type resilient buckets 8

route add 10.1.0.0/16 via 10.0.10.2 mtu lock 1400
route add 10.2.0.0/16 via 10.0.11.2 proto 77 table 1000
route add 10.3.0.0/16 via 10.0.20.2 vrf red
route add 10.4.0.0/16 nexthop via 10.0.0.2 weight 2 nexthop via 10.0.10.2
route add 10.5.0.0/16 via inet6 fe80::2 dev eth1
route add 10.6.0.0/16 encap mpls 200 via 10.0.0.2
route add 10.7.0.0/16 nhid 1010
route add 10.8.0.0/16 nhid 1011
route add 10.9.0.0/16 nhid 1003
route add 10.10.0.0/16 nhid 1004
route add 10.11.0.0/16 nhid 1005
route add 10.12.0.0/16 nhid 1006
route add fd01::/64 nhid 1002
route add fd02::/64 via fd00:20::2 vrf red
route add fd03::/64 nexthop via fd00::2 nexthop via fd00:10::2
route add fd04::/64 dev br0 src fd00:10::1

neighbor add 10.0.10.9 lladdr 02:00:00:00:00:09 dev vlan10
neighbor add fd00::9 lladdr 02:00:00:00:00:09 dev eth1 router
neighbor add proxy 10.0.0.8 dev eth1
rule add pref 100 from 10.0.11.0/24 table 1000
xfrm policy add src 10.0.50.0/24 dst 10.0.51.0/24 dir out action block
END
# The usual setup for VRFs: look up local addresses after the VRF tables.
ip -6 rule add pref 32765 table local
ip -6 rule del pref 0
tc qdisc add dev eth1 root handle 1: pfifo limit 500
nft 'table inet existing { chain out { type nat hook postrouting priority 100; ip saddr 10.0.40.0/24 masquerade; }; }'
echo 2 >/proc/sys/net/ipv4/conf/vlan10/rp_filter
dnsmasq --conf-file=/dev/null --no-resolv --no-hosts --user=root --pid-file= --address=/www.lab/10.0.0.80
