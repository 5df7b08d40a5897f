# Generates the traffic classes that no daemon sends often enough. It sends small and large pings. Five times in two
# seconds, without starting a process, it also causes IGMP and MLD joins and leaves, ARP requests, OSPF updates for an
# external route, UDP datagrams, and neighbor solicitations for an unused IPv6 address.
# usage: speak OWN PEER (the last bytes of the addresses)
peer=10.0.0.$2
# Only this script resolves this address. The peer learns a different local address from the ARP request.
arp_target=10.0.$1.$2
# Traffic to the peer must not depend on ARP, which some faults drop.
fping -q -c 1 "$peer" "fd00::$2"
ip neighbor change "$peer" dev eth1 nud permanent
ip neighbor change "fd00::$2" dev eth1 nud permanent
# Avoid unicast probes of known neighbors, because the broadcast and multicast classes would not drop them.
for family in ipv4 ipv6; do echo 600 >"/proc/sys/net/$family/neigh/eth1/delay_first_probe_time"; done
fping -q -l -p 400 "$peer" "fd00::$2" &
fping -q -l -p 400 -b 1200 "$peer" &
ip link add dummy1 type dummy && ip link set dummy1 up
coproc ip { exec ip -force -batch - 2>/dev/null; }
while :; do
  for change in add del; do
    printf '%s\n' >&"${ip[1]}" \
      "address $change 239.1.1.1/32 dev eth1 autojoin" \
      "address $change ff05::1:1/128 dev eth1 autojoin" \
      "neighbor flush to $arp_target" \
      "address $change 192.0.2.$1/32 dev dummy1"
    printf . >"/dev/udp/$arp_target/9"
    printf . >"/dev/udp/$peer/5405"
    printf . >"/dev/udp/$peer/53"
    printf . >"/dev/udp/$peer/4789"
    printf . >"/dev/udp/$peer/7777"
    printf . >"/dev/udp/fd00::99/9" 2>/dev/null
    read -rt 0.4 <&"${ip[0]}"
  done
done
