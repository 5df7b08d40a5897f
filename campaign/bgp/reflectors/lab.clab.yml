# iBGP between loopback addresses over OSPF, with BFD for both protocols. rr2 has dynamic neighbors.
# Each provider edge router (pe) has a link to each route reflector (rr). The customer ce has eBGP with pe1 and pe2.
name: bgp-reflectors
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      cmd: tini -s -- bash -c 'cat /common.conf /node.conf >/etc/frr/frr.conf; source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        [
          daemons:/etc/frr/daemons:ro,
          ../cli.sh:/cli.sh:ro,
          common.conf:/common.conf:ro,
          __clabNodeName__.conf:/node.conf:ro,
        ]
  nodes:
    rr1: { group: routers }
    rr2: { group: routers }
    pe1: { group: routers }
    pe2: { group: routers }
    pe3: { group: routers }
    ce: { group: routers }
  links:
    - endpoints: [pe1:eth1, rr1:eth1]
    - endpoints: [pe2:eth1, rr1:eth2]
    - endpoints: [pe3:eth1, rr1:eth3]
    - endpoints: [pe1:eth2, rr2:eth1]
    - endpoints: [pe2:eth2, rr2:eth2]
    - endpoints: [pe3:eth2, rr2:eth3]
    - endpoints: [ce:eth1, pe1:eth3]
    - endpoints: [ce:eth2, pe2:eth3]
