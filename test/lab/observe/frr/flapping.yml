name: flapping
lab: one-link.clab.yml
# The polling interval is too long to see any of these changes.
observe:
  ospf: { ospf: { poll: 60s } }
  ospf6: { ospf: { version: 3, poll: 60s } }
  isis: { isis: { poll: 60s } }
  bgp: { bgp: { poll: 60s } }
  bfd: { bfd: { poll: 60s } }
ready: { within: 60s, hold: 2s, that: [ospf.full, ospf6.full, isis.up, bgp.sessions == 1, bfd.up] }
timeline:
  - id: first-r1
    at: 1s
    act: { as: r1, argv: [sh, -c, "vtysh -c 'show bgp neighbors eth1' | grep Connections"] }
  - id: first-r2
    at: 1s
    act: { as: r2, argv: [sh, -c, "vtysh -c 'show bgp neighbors eth1' | grep Connections"] }
  # The capture starts at ready, and must have the last BGP keepalive before the outage.
  - { id: outage, at: 4s, for: 10s, black-hole: { link: r1~r2 } }
  - id: flaps
    after: outage + 5s
    for: 40s
    flap: { on: 'uniform(500ms, 10s)', off: 'uniform(1s, 5s)' }
    black-hole: { link: r1~r2 }
  - { id: reset, after: flaps + 10s, for: 1s, bgp-reset: { node: r1 } }
  - id: last-r1
    after: reset + 2s
    act: { as: r1, argv: [sh, -c, "vtysh -c 'show bgp neighbors eth1' | grep Connections"] }
  - id: last-r2
    after: reset + 2s
    act: { as: r2, argv: [sh, -c, "vtysh -c 'show bgp neighbors eth1' | grep Connections"] }
recovery: { until: ready, at-most: 60s }
