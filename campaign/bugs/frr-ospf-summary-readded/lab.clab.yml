name: ospf-pair
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$(daemon_list)'
    binds: [daemons:/etc/frr/daemons:ro, __clabNodeName__.conf:/etc/frr/frr.conf:ro]
  nodes: { r1: {}, r2: {} }
  links:
    - endpoints: [r1:eth1, r2:eth1]
