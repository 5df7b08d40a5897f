name: frr-ospf6-external-route-lost-control
about: The link between abr2 and branch fails for 10 s. Does branch have a route to the prefix that edge redistributes?
lab: lab.clab.yml
observe:
  fib: { routes: { nodes: [branch], prefixes: ['2001:db8:4::1'] } }
  igp: { ospf: { version: 3 } }
ready: { hold: 25s, that: [igp.neighbors == 5] }
timeline:
  - {
      id: cost,
      at: 1s,
      act: { as: edge, argv: [vtysh, -c, configure, -c, interface lo, -c, ipv6 ospf6 cost 5] },
    }
  - { id: cut, at: 3s, for: 10s, carrier-loss: { link: abr2~branch } }
recovery: 50s
expect:
  - {
      name: branch has the route again,
      always: 'fib.via["branch","2001:db8:4::1"] != none',
      during: cut.end + 30s .. run.end,
    }
