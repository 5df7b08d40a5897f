# Two BIRD routers with an eBGP session. On r1, a second neighbor never answers, so a graceful recovery lasts for WAIT seconds.
name: bird-llgr
topology:
  defaults:
    kind: linux
    image: ${IMAGE:=campaign/bird}
    cmd: sh /start.sh
    env: { WAIT: '${WAIT:=240}' }
    binds: [start.sh:/start.sh:ro, __clabNodeName__.conf:/etc/bird/bird.conf:ro]
  nodes:
    r1: { env: { ID: 1 } }
    r2: { env: { ID: 2 } }
  links:
    - endpoints: [r1:eth1, r2:eth1]
