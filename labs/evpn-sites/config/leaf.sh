# Usage: leaf.sh SITE OTHER_SITE PORT...
# Adds the ports to br0, and connects to the other site over eth9 with the method in $INTERCONNECT.
set -eu
site=$1 other=$2
shift 2

trunk() {
  ip link set eth9 master br0
}

# A BPDU filter, and storm control for broadcast and multicast. Unknown unicast is not flooded.
guard_trunk() {
  bridge link set dev eth9 flood off
  nft -f - <<EOF
table netdev bpdu_filter {
  chain ingress {
    type filter hook ingress device eth9 priority 0
    ether daddr 01:80:c2:00:00:00 drop
  }
}
table bridge storm_control {
  chain forward {
    type filter hook forward priority 0
    oifname eth9 meta pkttype { broadcast, multicast } limit rate over 20/second drop
  }
}
EOF
}

# BGP distributes the addresses, and the leaf answers ARP requests for remote hosts. The argument is FRR's flooding mode.
evpn() {
  ip -batch - <<EOF
address add 192.168.0.$site/30 dev eth9
link add vxlan10 type vxlan id 10 local 192.168.0.$site dstport 4789 nolearning
link set vxlan10 master br0
link set vxlan10 type bridge_slave learning off neigh_suppress on
link set vxlan10 up
EOF
  vtysh -c "configure terminal
router bgp 65000
 bgp router-id 192.168.0.$site
 no bgp default ipv4-unicast
 neighbor 192.168.0.$other remote-as internal
 neighbor 192.168.0.$other timers 3 9
 neighbor 192.168.0.$other timers connect 1
 address-family l2vpn evpn
  neighbor 192.168.0.$other activate
  advertise-all-vni
  flooding $1"
}

# Site 2 has the root bridge.
ip link set br0 up type bridge priority $((other * 4096))
ip address add "10.0.0.$site/24" dev br0
for port; do ip link set "$port" master br0; done

case $INTERCONNECT in
  trunk) trunk ;;
  guarded-trunk) trunk; guard_trunk ;;
  evpn) evpn head-end-replication ;;
  evpn-no-flood) evpn disable ;;
  *) echo "unknown INTERCONNECT: $INTERCONNECT" >&2; exit 1 ;;
esac
