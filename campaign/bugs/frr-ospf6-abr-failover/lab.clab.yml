#                   +-- abr1 --+
#   core (area 0) --+          +-- branch (area 2)
#                   +-- abr2 --+
name: ospf6-two-abrs
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$(daemon_list)'
    binds: [daemons:/etc/frr/daemons:ro, __clabNodeName__.conf:/etc/frr/frr.conf:ro]
  nodes: { core: {}, abr1: {}, abr2: {}, branch: {} }
  links:
    - endpoints: [abr1:eth1, core:eth1]
    - endpoints: [abr2:eth1, core:eth2]
    - endpoints: [abr1:eth2, branch:eth1]
    - endpoints: [abr2:eth2, branch:eth2]
