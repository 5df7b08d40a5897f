#!/bin/sh
# Prints its user and directory, then logs the time once per second.
echo "started $ROLE uid=$(id -u) groups=$(id -G) in $PWD"
while sleep 1; do date +time=%s; done
