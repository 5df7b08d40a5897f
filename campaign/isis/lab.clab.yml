# Dual-stack IS-IS with two levels, a LAN, LFA and a fragmented LSP on core.
#
#                         +-- border1 --+
#   core -- sw (level 2)         |       access (level 1)
#                         +-- border2 --+
name: isis-levels
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      # The same command as FRR's docker-start.
      cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        [daemons:/etc/frr/daemons:ro, cli.sh:/cli.sh:ro, __clabNodeName__.conf:/etc/frr/frr.conf:ro]
  nodes:
    core: { group: routers }
    border1: { group: routers }
    border2: { group: routers }
    access: { group: routers }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [core:eth1, sw:eth1]
    - endpoints: [border1:eth1, sw:eth2]
    - endpoints: [border2:eth1, sw:eth3]
    - endpoints: [border1:eth2, access:eth1]
    - endpoints: [border2:eth2, access:eth2]
    - endpoints: [border1:eth3, border2:eth3]
