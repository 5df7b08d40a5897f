#!/bin/sh
# Starts Avahi on IFACE and resolves the peer's mDNS name once. Also pings the broadcast address and a multicast group once a
# second. Ping replies are unicast, so a reply from the peer shows that the request crossed the tunnel in this direction.
# The results go to /run/replies.log.
set -eu

# Wait for the tunnel. keepalived starts after this script.
until ping -c 1 -W 1 "$PEER" >/dev/null 2>&1; do sleep 1; done

# A node can resolve its own name on lo, even if Avahi ignores IFACE.
cat >/etc/avahi/avahi-daemon.conf <<END
[server]
enable-dbus=no
use-ipv6=no
allow-interfaces=lo,$IFACE
allow-point-to-point=$POINT_TO_POINT
END
avahi-daemon --no-drop-root --no-chroot --no-rlimits &

echo 0 >/proc/sys/net/ipv4/icmp_echo_ignore_broadcasts
# socat only joins the multicast group. The kernel answers the pings.
socat -u "UDP4-RECV:9,ip-add-membership=239.1.1.1:$IFACE" /dev/null &

log_replies() {
	sed -un -e "s/.* from $ADDRESS:.*/$1 self/p" -e "s/.* from $PEER:.*/$1 peer/p" >>/run/replies.log
}
ping -n -I "$IFACE" -b 255.255.255.255 | log_replies broadcast &
# The TTL is high enough for routers to forward the request.
ping -n -I "$IFACE" -t 8 239.1.1.1 | log_replies multicast &

# Asks Avahi for a name, through the socket that libnss-mdns uses. Avahi answers "+ ... ADDRESS", or "-15 ..." after 5 s.
resolve() {
	echo "RESOLVE-HOSTNAME-IPV4 $1.local" | socat -t 6 - UNIX-CONNECT:/run/avahi-daemon/socket,shut-none
}
# The delay lets the peer's Avahi start.
{
	sleep 5
	resolve "$(hostname)"
	resolve "$PEER_NAME"
} | sed -un -e "s/^+ .* $(hostname).local .*/mdns self/p" -e "s/^+ .* $PEER$/mdns peer/p" -e 's/^-15 .*/mdns timeout/p' \
	>>/run/replies.log &
