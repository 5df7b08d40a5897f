# Two BIRD routers on a broadcast link. r1 restarts gracefully. It is the DR, unless PRIORITY is 0.
# The short scan time avoids ../bird-kernel-export-late.
name: bird-ospf-pair
topology:
  defaults:
    kind: linux
    image: campaign/bird
    cmd: sh /start.sh
    env: { SCAN_TIME: '${SCAN_TIME:=2}' }
    binds: [start.sh:/start.sh:ro, bird.conf:/etc/bird/bird.conf:ro]
  nodes:
    r1: { env: { ID: 1, PRIORITY: '${PRIORITY:=10}' } }
    r2: { env: { ID: 2, PRIORITY: 1 } }
  links:
    - endpoints: [r1:eth1, r2:eth1]
