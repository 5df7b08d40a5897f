name: bird-recovery-lock-kept
about: A link flaps during a graceful restart, before the BGP session is up. Does the router install a new route?
lab: lab.clab.yml
observe:
  fib: { routes: { nodes: [r1], prefixes: [10.2.0.1/32, 10.9.0.1/32] } }
ready: { hold: 2s, that: ['fib.via["r1","10.2.0.1/32"] == r2'] }
timeline:
  - { id: restart, at: 1s, for: 1s, kill: { node: r1, service: cmd } }
  - { id: flap, at: 3s, for: 1s, carrier-loss: { link: r1~r2 } }
  - { id: announce, at: 15s, act: { as: r2, argv: [ip, address, add, 10.9.0.1/32, dev, lo] } }
  - {
      id: state,
      at: 16s,
      act: { as: r1, argv: [sh, -c, 'birdc show status; birdc show protocols all peer'] },
    }
recovery: 16s
expect:
  - {
      name: the new route is installed,
      eventually: 'fib.via["r1","10.9.0.1/32"] == r2',
      of: announce.end,
      within: 15s,
    }
