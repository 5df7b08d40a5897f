# A dual-stack fabric with eBGP, BFD, ECMP, aggregates and graceful restart. Each leaf has a link to each spine.
# spine1 has IPv4 sessions, and spine2 has IPv6 sessions. They are numbered to avoid ../bugs/frr-bgp-connect-loop.
name: bgp-fabric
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
    spine1: { group: routers }
    spine2: { group: routers }
    leaf1: { group: routers }
    leaf2: { group: routers }
  links:
    - endpoints: [leaf1:eth1, spine1:eth1]
    - endpoints: [leaf1:eth2, spine2:eth1]
    - endpoints: [leaf2:eth1, spine1:eth2]
    - endpoints: [leaf2:eth2, spine2:eth2]
