name: concurrent-node-faults
about: Faults in several nodes, some of which are slow.
lab: ../../../labs/two-nodes/two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right, rate: 10/s } }
ready: { within: 20s, hold: 1s, that: [ping.ok] }
timeline:
  # left is busy until 3 s, and again from 4 s to 6 s. The faults in right are due during these periods.
  - id: slow
    at: 1s
    for: 3s
    exec: { node: left, argv: [sleep, '2'], undo: [sleep, '2'] }
  - { id: paused, at: 2s, for: 3s, node-pause: { node: right } }
  # This fault waits for the busy node until 3 s.
  - { id: queued, at: 2s, for: 1ms, exec: { node: left, argv: ['true'], undo: [] } }
  # Both faults start at the same time and take one second each.
  - id: simultaneous
    at: 10s
    for: 2s
    faults:
      - exec: { node: left, argv: [sleep, '1'], undo: [] }
      - exec: { node: right, argv: [sleep, '1'], undo: [] }
  - id: multi-node
    at: 14s
    for: 2s
    exec: { node: [left, right], argv: [sleep, '1'], undo: [] }
  # The command fails in right, so the whole fault is rolled back.
  - id: partial
    at: 18s
    for: 4s
    exec:
      node: [left, right]
      argv: [sh, -c, 'ip address add 10.0.0.77/32 dev lo; ! ip address | grep -q 10.0.0.2/']
      undo: [ip, address, del, 10.0.0.77/32, dev, lo]
  - {
      id: show-addresses,
      at: 20s,
      for: 1ms,
      exec: { node: left, argv: [ip, -br, address, show, lo], undo: [] },
    }
recovery: 1s
