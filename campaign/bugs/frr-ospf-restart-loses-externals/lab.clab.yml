name: ospf-pair
topology:
  defaults:
    kind: linux
    image: campaign/frr
    cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr --min-restart-interval=2 $$(daemon_list)'
    binds: [daemons:/etc/frr/daemons:ro]
  nodes:
    r1: { binds: [r1.conf:/etc/frr/frr.conf:ro] }
    r2: { binds: ['${R2:=r2.conf}:/etc/frr/frr.conf:ro'] }
  links:
    - endpoints: [r1:eth1, r2:eth1]
