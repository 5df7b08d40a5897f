name: rstp-flaps
about: links of a ring flap, and then the daemons of one switch are paused, killed and restarted
lab: ../../../../labs/rstp-ring/rstp-ring.clab.yml
observe:
  tree: { stp: {} }
ready:
  hold: 1s
  that: [tree.root == sw1, 'tree.role["sw3","eth3"] == alternate', tree.changing == 0]
timeline:
  - id: debug-log
    at: 0s
    act:
      as: sw3
      argv: [ovs-appctl, vlog/set, 'ofproto_dpif:console:dbg']
  - id: timestamps
    at: 200ms
    act: { as: sw3, argv: [ovs-appctl, vlog/set, 'PATTERN:console:%D{%Y-%m-%dT%H:%M:%S.###Z} %m'] }
  - { id: clock, at: 500ms, act: { as: sw3, argv: [date, +%s%3N] } }
  - id: flap-ring13
    at: 1s
    for: 25s
    flap: { on: 'uniform(200ms, 2s)', off: 'uniform(200ms, 4s)' }
    carrier-loss: { link: ring13 }
  - id: flap-ring12
    at: 2s
    for: 24s
    flap: { on: 'uniform(200ms, 2s)', off: 'uniform(1s, 5s)' }
    carrier-loss: { link: ring12 }
  - { id: db-frozen, at: 35s, for: 4s, pause: { node: sw3, service: ovsdb-server } }
  - { id: frozen, at: 41s, for: 3s, pause: { node: sw3, service: ovs-vswitchd } }
  - { id: killed, at: 46s, for: 2s, kill: { node: sw3, service: ovs-vswitchd } }
  - { id: db-killed, at: 54s, for: 1s, kill: { node: sw3, service: ovsdb-server } }
  - { id: root-off, at: 62s, for: 6s, node-stop: { node: sw1 } }
recovery: { until: ready, at-most: 30s }
