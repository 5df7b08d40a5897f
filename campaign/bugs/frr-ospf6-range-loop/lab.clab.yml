# abr1 and abr2 share a link in area 0, and both summarize area 2, which has the router branch.
name: ospf6-range
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$(daemon_list)'
  nodes:
    abr1: { binds: [daemons:/etc/frr/daemons:ro, abr1.conf:/etc/frr/frr.conf:ro] }
    abr2: { binds: [daemons:/etc/frr/daemons:ro, 'abr2${CONF:=.conf}:/etc/frr/frr.conf:ro'] }
    branch: { binds: [daemons:/etc/frr/daemons:ro, branch.conf:/etc/frr/frr.conf:ro] }
  links:
    - endpoints: [abr1:eth1, abr2:eth1]
    - endpoints: [abr1:eth2, branch:eth1]
    - endpoints: [abr2:eth2, branch:eth2]
