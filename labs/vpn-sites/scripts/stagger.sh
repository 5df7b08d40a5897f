#!/bin/sh
# Waits for a random part of the hello interval. Otherwise all routers would send hellos and compute routes at the same moment.
sleep "$(shuf -i "0-${HELLO}000" -n 1)e-3"
