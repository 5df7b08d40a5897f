# Four BIRD routers in a ring, with one diagonal. The variable CONF selects the protocols.
#
#   r1 -- r2
#   |   / |
#   r3 -- r4
name: bird-ring
topology:
  defaults:
    kind: linux
    image: campaign/bird
    cmd: sh /start.sh
    env: { GRACEFUL: '${GRACEFUL:=no}' }
    binds:
      - start.sh:/start.sh:ro
      - ${CONF:=ospf.conf}:/etc/bird/bird.conf
      - common.conf:/etc/bird/common.conf
      - areas/__clabNodeName__.conf:/etc/bird/areas.conf
    sysctls: { net.ipv6.conf.all.forwarding: 1, net.ipv6.conf.all.keep_addr_on_down: 1 }
  nodes:
    r1: { env: { ID: 1 } }
    r2: { env: { ID: 2 } }
    r3: { env: { ID: 3 } }
    r4: { env: { ID: 4 } }
  links:
    - endpoints: [r1:net12, r2:net12]
    - endpoints: [r1:net13, r3:net13]
    - endpoints: [r2:net23, r3:net23]
    - endpoints: [r2:net24, r4:net24]
    - endpoints: [r3:net34, r4:net34]
