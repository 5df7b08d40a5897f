# Start the reference monitor before any connection is tracked.
chrt -f 1 conntrack -E -o timestamp &
sleep 0.2
nft -f /etc/nftables.conf
ip address add "$ADDRESS" dev eth1
# A backup has no route to the hosts. If it dropped a tracked packet, the kernel would send no event for that packet.
ip link add sink up type dummy
ip route add default dev sink
ip -6 route add default dev sink
echo "\$PRIORITY=$PRIORITY" >/run/priority.conf
conntrackd >/dev/null 2>&1 &
exec keepalived --dont-fork --vrrp >/dev/null 2>&1
