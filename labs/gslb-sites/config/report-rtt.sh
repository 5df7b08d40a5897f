#!/bin/bash
# Pings both client locations from this site every 5 s, and sends each line of output to rank-sites.py on the name server.
for client in 10.0.1.10 10.0.2.10; do
  ping -n -i 5 $client >/dev/udp/10.3.0.10/9000 2>/dev/null &
done
