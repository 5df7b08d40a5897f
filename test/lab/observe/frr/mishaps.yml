# Faults that disturb the observers themselves: frozen and killed daemons, a wrong clock, a reboot and a log flood.
name: mishaps
lab: one-link.clab.yml
observe:
  ospf: { ospf: {} }
  ospf6: { ospf: { version: 3 } }
  isis: { isis: {} }
  bgp: { bgp: {} }
  bfd: { bfd: {} }
ready: { within: 60s, hold: 2s, that: [ospf.full, ospf6.full, isis.up, bgp.sessions == 1, bfd.up] }
timeline:
  - { id: frozen, at: 1s, for: 6s, pause: { node: r1, service: isisd } }
  - { id: killed, at: 1s, for: 2s, kill: { node: r2, service: bgpd } }
  - { id: skewed, at: 1s, for: 12s, clock-skew: { node: r1, service: ospfd, behind: 1h } }
  - { id: power-off, at: 10s, for: 2s, node-stop: { node: r2 } }
  # This logs more lines at once than the socket of a live log can buffer.
  - id: flood
    at: 20s
    for: 3s
    exec:
      node: r1
      argv:
        [
          sh,
          -c,
          'for a in 1 2 3 4; do seq -f "route add blackhole 10.20.$$a.%g" 250; done | ip -batch -',
        ]
      undo: [ip, route, flush, type, blackhole]
recovery: { until: ready, at-most: 60s }
