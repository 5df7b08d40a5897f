#!/bin/sh
set -e
sed "s/@DOWN_THRESH@/$DOWN_THRESH/; s/@UP_THRESH@/$UP_THRESH/" /etc/gdnsd/config.in >/etc/gdnsd/config
python3 /rank-sites.py &
# Wait for the round-trip times of both client networks, and for both web servers.
# gdnsd's first health check decides the initial state of a site.
until [ "$(grep -cs . /run/rtt.nets)" = 2 ] && nc -z -w 1 10.1.0.10 80 && nc -z -w 1 10.2.0.10 80; do sleep 1; done
exec gdnsd start
