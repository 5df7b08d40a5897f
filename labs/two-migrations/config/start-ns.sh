#!/bin/sh
set -e
printf '%s\n' '10.1.0.10 live.example.com' '10.1.0.20 cold.example.com' >/run/records
exec dnsmasq --keep-in-foreground --log-facility=- --pid-file=/run/ns.pid --no-hosts --no-resolv \
  --auth-server=ns.example.com,eth1 --auth-zone=example.com --auth-ttl="$TTL" --addn-hosts=/run/records
