#!/bin/sh
set -e
sed "s/@PIN@/$PIN/" /callers.conf >/run/callers.conf
# nginx does not start if it cannot resolve the names in its configuration.
until getent hosts cold.example.com; do sleep 0.5; done
exec nginx -c /run/callers.conf -g 'daemon off;'
