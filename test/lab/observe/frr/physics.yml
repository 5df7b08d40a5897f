# Measures how long each protocol takes to detect a fault. frr.test.ts compares the times with the configured timers.
name: physics
lab: two-links.clab.yml
observe:
  ospf: { ospf: { poll: 10s } }
  ospf6: { ospf: { version: 3, poll: 10s } }
  isis: { isis: { poll: 10s } }
  bgp: { bgp: { poll: 2s, prefix: 10.9.1.1/32 } }
  bgp6: { bgp: { poll: 10s, prefix: '2001:db8:1::/64' } }
  bfd: { bfd: { poll: 10s } }
ready:
  within: 200s
  hold: 10s
  that: [ospf.neighbors == 2, ospf6.full, isis.neighbors == 2, bgp.sessions == 2, bfd.up]
timeline:
  - id: removal
    at: 1s
    for: 4s
    exec:
      node: r1
      argv: [ip, addr, del, 10.9.1.1/32, dev, lo]
      undo: [ip, addr, add, 10.9.1.1/32, dev, lo]
  - { id: cut, at: 10s, for: 2s, carrier-loss: { link: 'r1:eth1~r2:eth1' } }
  - {
      id: black-hole,
      at: 30s,
      for: 181s,
      black-hole: { link: ['r1:eth1~r2:eth1', 'r1:eth2~r2:eth2'] },
    }
recovery: { until: ready, at-most: 200s }
