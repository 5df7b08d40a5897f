name: frr-ospf-summary-readded
about: An operator removes two summary addresses, and enters them again. Does r2 keep the summaries?
lab: lab.clab.yml
observe:
  # Only the summaries cover these addresses.
  fib: { routes: { nodes: [r2], prefixes: [203.0.113.200, '2001:db8:5:ffff::1'] } }
ready: { hold: 10s, that: ['all(fib.via["r2",*] == r1)'] }
timeline:
  - id: removed
    at: 1s
    for: 1s
    exec:
      node: r1
      argv:
        [
          vtysh,
          -c,
          configure,
          -c,
          router ospf,
          -c,
          no summary-address 203.0.113.0/24,
          -c,
          router ospf6,
          -c,
          no summary-address 2001:db8:5::/48,
        ]
      undo:
        [
          vtysh,
          -c,
          configure,
          -c,
          router ospf,
          -c,
          summary-address 203.0.113.0/24,
          -c,
          router ospf6,
          -c,
          summary-address 2001:db8:5::/48,
        ]
  - { id: look, after: removed + 25s, act: { as: r1, argv: [vtysh, -c, show running-config] } }
recovery: 5s
settled: true
expect:
  - { name: the OSPFv2 summary is back, that: 'fib.via["r2","203.0.113.200"] == r1', at: run.end }
  - {
      name: the OSPFv3 summary is back,
      that: 'fib.via["r2","2001:db8:5:ffff::1"] == r1',
      at: run.end,
    }
