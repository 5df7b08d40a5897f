#!/bin/sh
case $1 in
# dd allocates its buffer at once, and fills it only when data arrives.
reserve) { sleep 3; head -c 12M /dev/zero; sleep 999; } | dd of=/dev/null bs=64M iflag=fullblock ;;
fork) sleep 3; sleep 999 & wait ;;
raise) sleep 2; ulimit -Sv unlimited; sleep 999 & wait ;;
tick) while sleep 0.5; do echo >>/tmp/ticks; done ;;
drain) echo started; trap 'sleep 15; echo drained; exit 0' TERM; sleep 999 & wait ;;
stay) echo started; trap : TERM; while :; do sleep 999; done ;;
esac
