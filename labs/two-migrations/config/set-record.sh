#!/bin/sh
# Usage: set-record.sh NAME ADDRESS
set -e
sed -i "s/.* $1\$/$2 $1/" /run/records
kill -HUP "$(cat /run/ns.pid)"
