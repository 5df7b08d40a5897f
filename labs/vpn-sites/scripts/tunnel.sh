#!/bin/sh
# Usage: tunnel.sh server|client
# Connects the LAN on eth1 to the other site. MODE is tun, routed-tap or bridged-tap. The endpoint's ADDRESS ends up on the
# interface "vpn", which is the tunnel device itself or the bridge.
set -eu
if [ "$1" = server ]; then
	underlay=198.51.100.1 gateway=10.1.0.1 other_lan=10.2.0.0/24
else
	underlay=198.51.100.2 gateway=10.2.0.1 other_lan=10.1.0.0/24
fi
ip address add "$underlay/30" dev eth2

device=vpn type=tap
case $MODE in
tun) type=tun ;;
bridged-tap) device=tap0 ;;
esac
ip tuntap add "$device" mode "$type"
ip link set "$device" up

if [ "$MODE" = bridged-tap ]; then
	ip link add vpn up type bridge
	ip link set tap0 master vpn
	ip link set eth1 master vpn
	ip address add "$ADDRESS/24" dev vpn
else
	ip address add "$ADDRESS/24" dev vpn
	ip address add "$gateway/24" dev eth1
	ip route add "$other_lan" via "$PEER"
fi

if [ "$1" = client ]; then
	sh /scripts/client.sh "$device" 198.51.100.1 --dev-type "$type" --ifconfig-noexec
else
	sh /scripts/certificates.sh "$PEER_NAME"
	if [ "$type" = tap ]; then
		sh /scripts/server.sh "$device" --dev-type tap
	else
		# With tun, the server must know the addresses behind each client.
		sh /scripts/server.sh "$device" --dev-type tun --ifconfig-noexec \
			--topology subnet --server 10.8.0.0 255.255.255.0 --client-config-dir /etc/openvpn/lan-b
	fi
fi
