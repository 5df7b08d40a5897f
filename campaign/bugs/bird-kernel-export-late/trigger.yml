name: bird-kernel-export-late
about: A router has finished a graceful restart. How soon does it install a new route?
lab: { file: ../bird-ospf-restart-on-dr/lab.clab.yml, env: { PRIORITY: 0, SCAN_TIME: 60 } }
observe:
  fib: { routes: { nodes: [r1], prefixes: [10.255.0.2/32, 10.9.0.1/32] } }
ready: { hold: 8s, that: ['fib.via["r1","10.255.0.2/32"] == r2'] }
timeline:
  - { id: restart, at: 1s, act: { as: r1, argv: [birdc, graceful, restart] } }
  - {
      id: state,
      at: 10s,
      act: { as: r1, argv: [sh, -c, 'birdc show protocols all kernel1; birdc show status'] },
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
