# The routers of ../lab.clab.yml without IPv6, and with graceful restart (common.conf).
name: ospf-restart
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      cmd: tini -s -- bash -c 'sed "/^router ospf6/,\$$d; /ipv6/d" /node.conf | cat - /common.conf >/etc/frr/frr.conf; source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        [
          daemons:/etc/frr/daemons:ro,
          ../cli.sh:/cli.sh:ro,
          common.conf:/common.conf:ro,
          ../__clabNodeName__.conf:/node.conf:ro,
        ]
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
