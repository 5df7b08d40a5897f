#!/bin/sh
# Starts memcached, and then the front end with the given arguments.
set -eu
memcached --user nobody --listen 127.0.0.1 --threads 1 -o no_lru_maintainer,no_lru_crawler &
until nc -z 127.0.0.1 11211; do sleep 1; done
exec python3 /app/front-end.py "$@"
