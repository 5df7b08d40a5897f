name: frr-ospf6-forwarding-address
about: The link from abr2 to edge becomes expensive. Does branch send the external traffic toward the forwarding address, through abr1?
lab: ../frr-ospf6-external-route-lost/lab.clab.yml
observe:
  fib: { routes: { nodes: [branch], prefixes: ['2001:db8:4::1', 'fd00::4'] } }
  igp: { ospf: { version: 3 } }
ready: { hold: 20s, that: [igp.neighbors == 5] }
timeline:
  # This cost avoids frr-ospf6-external-route-lost.
  - {
      id: loopback,
      at: 1s,
      act: { as: edge, argv: [vtysh, -c, configure, -c, interface lo, -c, ipv6 ospf6 cost 5] },
    }
  - {
      id: drain,
      at: 2s,
      act: { as: abr2, argv: [vtysh, -c, configure, -c, interface eth2, -c, ipv6 ospf6 cost 100] },
    }
  - {
      id: spf,
      at: 30s,
      act: { as: branch, argv: [vtysh, -c, configure, -c, interface eth2, -c, ipv6 ospf6 cost 11] },
    }
recovery: 30s
expect:
  # RFC 2328, section 16.4, step 3, and RFC 5340, section 4.8.5.
  - {
      name: the forwarding address is behind abr1,
      always: 'fib.via["branch","fd00::4"] == abr1',
      during: 45s .. run.end,
    }
  - {
      name: the external route follows it,
      always: 'fib.via["branch","2001:db8:4::1"] == abr1',
      during: 45s .. run.end,
    }
