#!/bin/sh
# Prints a million lines of 100 bytes, and then keeps running.
sleep 6
for _ in $(seq 10); do
  seq -f '%099.0f' 100000
  sleep 0.5
done
exec sleep 1000
