#!/bin/sh
# Sets the address of a LAN host. With a bridge, both sites are in one subnet. Otherwise the tunnel endpoint is the gateway.
set -eu
if [ "$MODE" = bridged-tap ]; then
	ip address add "$ADDRESS/14" dev eth1
else
	ip address add "$ADDRESS/24" dev eth1
	ip route add 10.0.0.0/8 via "${ADDRESS%.*}.1"
fi
