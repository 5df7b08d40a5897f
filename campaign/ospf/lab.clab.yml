# OSPFv2 and OSPFv3 with default timers. core, edge and branch redistribute static routes.
# Only OSPFv2 has the NSSA and the area range, because they trigger known bugs of ospf6d. See README.md.
#
#                    +-- abr1 --+-- edge (area 1, NSSA)
#   core -- sw (area 0)         X
#                    +-- abr2 --+-- branch (area 2, summarized)
name: ospf-areas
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
    abr1: { group: routers }
    abr2: { group: routers }
    edge: { group: routers }
    branch: { group: routers }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [core:eth1, sw:eth1]
    - endpoints: [abr1:eth1, sw:eth2]
    - endpoints: [abr2:eth1, sw:eth3]
    - endpoints: [abr1:eth2, edge:eth1]
    - endpoints: [abr2:eth2, edge:eth2]
    - endpoints: [abr1:eth3, branch:eth1]
    - endpoints: [abr2:eth3, branch:eth2]
