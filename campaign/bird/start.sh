# The interface net23 connects r2 and r3. On r2, it has the addresses 10.0.23.2/24 and fd00:23::2/64.
set -e
if [ ! -e /run/bird/node.conf ]; then
  mkdir -p /run/bird
  ip address add "10.255.0.$ID/32" dev lo
  # The NSSA router prefers this stable forwarding address to the address of the first link that comes up.
  ip address add "fd00:255::$ID/128" dev lo
  ip address add fe80::1/64 dev lo # OSPFv3 needs a link-local address.
  : >/run/bird/peers.conf
  for path in /sys/class/net/net*; do
    net=${path##*/net}
    ip address add "10.0.$net.$ID/24" dev "net$net"
    ip address add "fd00:$net::$ID/64" dev "net$net"
    peer=$((net / 10 + net % 10 - ID))
    echo "protocol bgp r$peer from link_peer { neighbor 10.0.$net.$peer as 6500$peer; }" >>/run/bird/peers.conf
  done
  for peer in 1 2 3 4; do
    [ $peer = "$ID" ] || echo "protocol bgp r$peer from mesh_peer { neighbor 10.255.0.$peer as 65000; }"
  done >/run/bird/mesh.conf
  echo 'define DRAINED = false;' >/run/bird/policy.conf
  cat >/run/bird/node.conf <<END
router id 10.255.0.$ID;
define LOOPBACK = 10.255.0.$ID;
define ASN = 6500$ID;
define OWN4 = 10.$ID.0.0/24;
define OWN6 = fd0$ID::/64;
END
  # These addresses are not on lo, so that OSPF does not announce them as stub networks.
  ip link add own up type dummy
  ip address add "10.$ID.0.1/32" dev own
  ip address add "fd0$ID::1/128" dev own
fi
case $GRACEFUL in
  no) exec bird -f ;;
  yes) exec bird -f -R ;;
  # BIRD exits with 0 after "birdc graceful restart".
  planned) bird -f && while sleep 1; do bird -f -R; done ;;
esac
