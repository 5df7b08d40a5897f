# An FRR router with a static route to 10.9.0.1/32.
#
#   router --lan-- server (10.9.0.1)
name: static-route
topology:
  defaults: { kind: linux }
  nodes:
    router:
      image: chaos/frr
      binds: ['${CONF:=frr.conf}:/etc/frr/frr.conf:ro']
    server:
      image: chaos/linux
      exec: [ip address add 10.0.1.2/24 dev eth1, ip address add 10.9.0.1/32 dev lo]
  links:
    - endpoints: [router:eth1, server:eth1]
      vars: { chaos: { name: lan } }
