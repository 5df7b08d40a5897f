#!/bin/sh
# Usage: server.sh DEVICE [OPENVPN OPTION...]
# Starts an OpenVPN server with the files from certificates.sh. PROTO is udp or tcp.
set -eu
device=$1
shift
proto=${PROTO:-udp}
[ "$proto" != tcp ] || proto=tcp-server

openvpn --dev "$device" --proto "$proto" --mode server --tls-server --dh none --remote-cert-tls client \
	--ca /run/pki/ca.crt --cert /run/pki/server.pem --key /run/pki/server.pem \
	--keepalive 10 "${PING_RESTART:-60}" --persist-tun --verb 3 "$@" &
