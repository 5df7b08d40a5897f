#!/bin/sh
# Usage: ospf.sh [SERVER...]
# Adds OSPF to the running BIRD, with the timers HELLO and DEAD in seconds. BIRD cannot read environment variables.
# An OpenVPN client names the tunnel address of each server. A server learns its neighbors from their hellos.
set -eu
timers="hello ${HELLO:-10}; dead ${DEAD:-40};"

cat >/etc/bird/ospf.conf <<END
protocol ospf {
	area 0 {
		interface "tun1" { type ptmp; cost 10; $timers ${1:+neighbors { $1; \};} };
		interface "tun2" { type ptmp; cost 20; $timers ${2:+neighbors { $2; \};} };
		interface "eth*" 10.1.1.0/24 { type ptp; cost 1; $timers };
		interface "eth1" { stub; };
	};
}
END
birdc configure
