#!/bin/sh
# Usage: keep-arp.sh INTERFACE...
# A failure in the Internet does not break ARP with the next hop. These links have no routers in between, so keep their ARP
# entries valid for hours. Otherwise OpenVPN would get "No route to host" during a long fault.
set -eu
for interface; do
	echo 86400000 >"/proc/sys/net/ipv4/neigh/$interface/base_reachable_time_ms"
done
