#!/bin/bash
# Docker prints expected.txt for this script. test/lab/machine/setup-script.test.ts checks that.
set -e
if docker ps | grep -q my-scripted-left; then exit; fi
containerlab deploy -t scripted.clab.yml --reconfigure >/dev/null 2>&1
echo "argument: $2"
docker exec -d my-scripted-left ip address add 10.0.0.1/24 dev eth1
docker cp files/address.sh my-scripted-right:/tmp/
docker exec -i my-scripted-right sh <<'END'
sh /tmp/address.sh
ip link set eth2 mtu 1400
END
docker exec my-scripted-monitor ip link set eth1 mtu 1400
until docker exec my-scripted-left ping -c1 -W1 10.0.0.2 >/dev/null; do :; done

# shellcheck disable=SC2016
docker exec -e 'TEXT=a "b"' -u nobody -w /tmp my-scripted-left sh -c 'echo "$TEXT $(id -un) $PWD $0"' "it's"
docker exec my-scripted-left test -e /missing || echo "exit code $?"
docker exec my-scripted-left cat /missing 2>&1 >/dev/null | grep -c missing
printf 'a\0\377' | docker exec -i my-scripted-left od -An -tx1
docker exec my-scripted-left printf 'a\0\377' | od -An -tx1
docker exec my-scripted-left seq 200000 | wc -l
docker exec my-scripted-left sh -c 'echo first; until [ -e /tmp/read ]; do sleep 0.2; done; echo second' |
  while read -r line; do docker exec my-scripted-left touch /tmp/read; echo "$line"; done
printf '1\n2\n' | while read -r line; do docker exec my-scripted-left echo "line $line"; done

docker cp files my-scripted-left:/opt
docker cp files/. my-scripted-left:/srv
docker cp files/more my-scripted-left:/new
docker exec my-scripted-left find /opt /srv /new -name '*.txt'
docker cp my-scripted-left:/new/nested.txt /tmp/copy.txt && cat /tmp/copy.txt

docker ps --filter label=role=host --filter name=scripted --format '{{.Names}}' | sort
test -d clab-scripted
docker images --format '{{.Repository}}:{{.Tag}}' chaos/linux:latest
docker inspect -f '{{.Name}} {{.State.Running}}' my-scripted-left
containerlab exec -t scripted.clab.yml --label role=host --cmd 'touch /tmp/marked' >/dev/null 2>&1
docker exec my-scripted-right ls /tmp/marked
ip netns list | grep -c my-scripted-right
ip netns exec my-scripted-right ip -o -4 address show dev eth1 | awk '{print $4}'
