name: frr-ospf-translation-not-refreshed-control
about: The OSPF process on abr is cleared. Does core get the route of a translated type-5 LSA back?
lab: lab.clab.yml
observe:
  igp: { ospf: { poll: 5s } }
  fib: { routes: { nodes: [core], prefixes: [198.51.100.1] } }
ready:
  { within: 2m, hold: 30s, that: [igp.neighbors == 2, 'fib.via["core","198.51.100.1"] == abr'] }
timeline:
  # core deletes flushed LSAs at once, and not after 60 s.
  - {
      id: no-maxage-delay,
      at: 0s,
      exec:
        {
          node: core,
          argv: [vtysh, -c, configure, -c, router ospf, -c, ospf maxage-delay 0],
          undo: [],
        },
    }
  # The delay makes sure that the adjacency with core returns just after the one with edge.
  - { id: delay, at: 0s, for: 10s, impair: { link: abr~core, delay: 300ms } }
  - { id: clear, at: 1s, exec: { node: abr, argv: [vtysh, -c, clear ip ospf process], undo: [] } }
recovery: 45s
expect:
  - { name: the adjacencies return, that: igp.neighbors == 2, at: run.end }
  - { name: the route returns, that: 'fib.via["core","198.51.100.1"] == abr', at: run.end }
