# Start the reference monitor before any connection is tracked.
chrt -f 1 conntrack -E -o timestamp &
sleep 0.2
nft -f /etc/nftables.conf
ip address add "$ADDRESS" dev eth1
echo "\$PRIORITY=$PRIORITY" >/run/priority.conf
conntrackd >/dev/null 2>&1 &
exec keepalived --dont-fork --vrrp >/dev/null 2>&1
