#!/bin/sh
# Usage: client.sh DEVICE SERVER [OPENVPN OPTION...]
# Downloads this node's certificate from the server, and starts an OpenVPN client. PROTO is udp or tcp.
set -eu
device=$1
server=$2
shift 2
proto=${PROTO:-udp}
[ "$proto" != tcp ] || proto=tcp-client
pki=/run/pki-$device

curl --silent --show-error --fail --retry 30 --retry-delay 1 --retry-all-errors --create-dirs \
	--output "$pki/ca.crt" "http://$server:8080/ca.crt" \
	--output "$pki/client.pem" "http://$server:8080/$(hostname).pem"

openvpn --dev "$device" --proto "$proto" --client --remote "$server" --nobind --remote-cert-tls server \
	--ca "$pki/ca.crt" --cert "$pki/client.pem" --key "$pki/client.pem" --persist-tun --verb 3 "$@" &
