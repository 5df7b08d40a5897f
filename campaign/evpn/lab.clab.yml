# EVPN with symmetric routing: one layer 2 VNI with type-2 routes, and one layer 3 VNI with type-5 routes.
#
#   host1 -- leaf1 -- spine -- leaf2 -- host2
name: evpn-fabric
topology:
  defaults: { kind: linux }
  groups:
    routers:
      image: campaign/frr
      labels: { role: router }
      # The same command as FRR's docker-start.
      cmd: tini -s -- bash -c 'source /usr/lib/frr/frrcommon.sh; exec /usr/lib/frr/watchfrr $$watchfrr_options $$(daemon_list)'
      binds:
        [
          daemons:/etc/frr/daemons:ro,
          cli.sh:/cli.sh:ro,
          __clabNodeName__.conf:/etc/frr/frr.conf:ro,
          leaf.sh:/leaf.sh:ro,
        ]
  nodes:
    spine: { group: routers }
    leaf1: { group: routers, exec: [sh /leaf.sh 1] }
    leaf2: { group: routers, exec: [sh /leaf.sh 2] }
    host1:
      image: chaos/linux
      exec:
        [
          ip address add 10.0.10.1/24 dev eth1,
          ip route add 192.0.2.0/24 via 10.0.10.254,
          sh -c 'ping -q -i 10 10.0.10.254 >/dev/null &',
        ]
    host2:
      image: chaos/linux
      exec:
        [
          ip address add 10.0.10.2/24 dev eth1,
          ip route add 192.0.2.0/24 via 10.0.10.254,
          sh -c 'ping -q -i 10 10.0.10.254 >/dev/null &',
        ]
  links:
    - endpoints: [leaf1:eth1, spine:eth1]
    - endpoints: [leaf2:eth1, spine:eth2]
    - endpoints: [leaf1:eth2, host1:eth1]
    - endpoints: [leaf2:eth2, host2:eth1]
