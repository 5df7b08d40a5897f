# All links cost 10. abr1 and abr2 share a link in area 0, and abr2 is the NSSA translator.
#
#                         +-- abr1 --+
#   edge (area 1, NSSA) --+    |     +-- branch (area 2)
#                         +-- abr2 --+
name: ospf6-nssa
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$(daemon_list)'
    binds: [daemons:/etc/frr/daemons:ro, __clabNodeName__.conf:/etc/frr/frr.conf:ro]
  nodes: { abr1: {}, abr2: {}, edge: {}, branch: {} }
  links:
    - endpoints: [abr1:eth1, abr2:eth1]
    - endpoints: [abr1:eth2, edge:eth1]
    - endpoints: [abr2:eth2, edge:eth2]
    - endpoints: [abr1:eth3, branch:eth1]
    - endpoints: [abr2:eth3, branch:eth2]
