# Two BIRD routers with an eBGP session and graceful restart.
name: bird-recovery
topology:
  defaults:
    kind: linux
    image: ${IMAGE:=campaign/bird}
    cmd: sh /start.sh
    binds: [start.sh:/start.sh:ro, bird.conf:/etc/bird/bird.conf:ro]
  nodes:
    r1: { env: { ID: 1 } }
    r2: { env: { ID: 2 } }
  links:
    - endpoints: [r1:eth1, r2:eth1]
