name: frr-ospf6-abr-failover-control
about: Each uplink of branch fails in turn. Does the external route fail over to the other area border router?
lab: lab.clab.yml
observe:
  fib: { routes: { nodes: [branch], prefixes: ['2001:db8:1::1'] } }
  igp: { ospf: { version: 3 } }
ready: { hold: 15s, that: [igp.neighbors == 4] }
timeline:
  - {
      id: unequal,
      at: 1s,
      act: { as: branch, argv: [vtysh, -c, configure, -c, interface eth2, -c, ipv6 ospf6 cost 15] },
    }
  - { id: first, at: 10s, for: 30s, carrier-loss: { link: abr1~branch } }
  # Any change in area 2 starts a second SPF run on branch.
  - {
      id: change-1,
      at: 20s,
      act: { as: abr2, argv: [vtysh, -c, configure, -c, interface eth2, -c, ipv6 ospf6 cost 11] },
    }
  - { id: second, at: 60s, for: 30s, carrier-loss: { link: abr2~branch } }
  - {
      id: change-2,
      at: 70s,
      act: { as: abr1, argv: [vtysh, -c, configure, -c, interface eth2, -c, ipv6 ospf6 cost 11] },
    }
recovery: 15s
expect:
  - name: branch keeps a route
    always: 'fib.via["branch","2001:db8:1::1"] != none'
    during: 9s .. run.end
    budget: { longest: 10s }
