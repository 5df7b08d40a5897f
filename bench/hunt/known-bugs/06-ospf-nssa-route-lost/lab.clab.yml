# Two OSPF routers in one area. edge redistributes a static route to 10.9.0.1/32.
#
#   core --uplink-- edge --lan-- server (10.9.0.1)
name: ospf-branch
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: chaos/frr
      binds: [daemons:/etc/frr/daemons:ro, '__clabNodeName__${CONF:=.conf}:/etc/frr/frr.conf:ro']
  nodes:
    core: { group: routers }
    edge: { group: routers }
    server:
      image: chaos/linux
      exec: [ip address add 10.0.2.2/24 dev eth1, ip address add 10.9.0.1/32 dev lo]
  links:
    - endpoints: [core:eth1, edge:eth1]
      vars: { chaos: { name: uplink } }
    - endpoints: [edge:eth2, server:eth1]
      vars: { chaos: { name: lan } }
