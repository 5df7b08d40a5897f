name: frr-zebra-skipped-update-control
about: The link between abr1 and edge loses its carrier for 200 ms. Does the NSSA route return to the kernel of abr1?
lab: ../../ospf/lab.clab.yml
observe:
  igp: { ospf: {} }
  fib: { routes: { nodes: [abr1], prefixes: [198.51.100.1] } }
ready: { hold: 25s, that: [igp.neighbors == 7, 'fib.via["abr1","198.51.100.1"] == edge'] }
timeline:
  - {
      id: no-groups,
      at: 1s,
      act: { as: abr1, argv: [vtysh, -c, configure, -c, no zebra nexthop kernel enable] },
    }
  - { id: flap, at: 5s, for: 200ms, carrier-loss: { link: abr1~edge } }
recovery: 45s
settled: true
expect:
  - {
      name: the route returns,
      always: 'fib.via["abr1","198.51.100.1"] == edge',
      during: flap.end + 35s .. run.end,
    }
