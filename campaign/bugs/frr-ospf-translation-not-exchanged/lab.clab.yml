# edge -- area 1 (NSSA) -- abr -- area 0 -- core
# edge redistributes 198.51.100.0/24, and abr translates its type-7 LSA.
# For the controls, abr redistributes 203.0.113.0/24 in an ordinary type-5 LSA.
name: ospf-nssa
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$(daemon_list)'
    binds: [daemons:/etc/frr/daemons:ro, __clabNodeName__.conf:/etc/frr/frr.conf:ro]
  nodes: { edge: {}, abr: {}, core: {} }
  links:
    - endpoints: [edge:eth1, abr:eth1]
    - endpoints: [abr:eth2, core:eth1]
