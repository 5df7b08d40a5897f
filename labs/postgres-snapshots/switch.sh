#!/bin/sh
# Sends all users to site B, and closes their connections to site A.
echo 'disable server db/pg-a; shutdown sessions server db/pg-a; enable server db/pg-b' | socat - /run/haproxy.sock
