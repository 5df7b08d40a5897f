name: bird-ospf-restart-on-dr
about: The DR restarts gracefully. Later, its neighbor announces a new address. How soon does the DR install the route?
lab: lab.clab.yml
observe:
  fib: { routes: { nodes: [r1], prefixes: [10.255.0.2/32, 10.9.0.1/32] } }
ready: { hold: 8s, that: ['fib.via["r1","10.255.0.2/32"] == r2'] }
timeline:
  - { id: restart, at: 1s, act: { as: r1, argv: [birdc, graceful, restart] } }
  - {
      id: state,
      at: 10s,
      act: { as: r1, argv: [sh, -c, 'birdc show ospf neighbors; birdc show status'] },
    }
  - { id: announce, at: 11s, act: { as: r2, argv: [ip, address, add, 10.9.0.1/32, dev, lo] } }
recovery: 16s
expect:
  - {
      name: the new route is installed,
      eventually: 'fib.via["r1","10.9.0.1/32"] == r2',
      of: announce.end,
      within: 15s,
    }
