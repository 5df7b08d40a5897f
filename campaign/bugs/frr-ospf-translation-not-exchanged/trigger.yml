name: frr-ospf-translation-not-exchanged
about: The OSPF process on core is cleared. Does core get the route of a translated type-5 LSA back?
lab: lab.clab.yml
observe:
  igp: { ospf: { poll: 5s } }
  fib: { routes: { nodes: [core], prefixes: [198.51.100.1] } }
ready:
  { within: 2m, hold: 30s, that: [igp.neighbors == 2, 'fib.via["core","198.51.100.1"] == abr'] }
timeline:
  - { id: clear, at: 1s, exec: { node: core, argv: [vtysh, -c, clear ip ospf process], undo: [] } }
recovery: 120s
expect:
  - { name: the adjacencies return, that: igp.neighbors == 2, at: run.end }
  - { name: the route returns, that: 'fib.via["core","198.51.100.1"] == abr', at: run.end }
