# Two routers with an IPv6-only link between them. Each has a loopback address.
name: ospf6
topology:
  groups:
    routers:
      kind: linux
      image: frrouting/frr
      binds: ['daemons:/etc/frr/daemons', '__clabNodeName__.conf:/etc/frr/frr.conf']
  nodes:
    r1: { group: routers, exec: [ip addr add 2001:db8::1/128 dev lo] }
    r2: { group: routers, exec: [ip addr add 2001:db8::2/128 dev lo] }
  links:
    - endpoints: ['r1:eth1', 'r2:eth1']
