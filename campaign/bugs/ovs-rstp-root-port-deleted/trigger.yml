name: ovs-rstp-root-port-deleted
about: An operator removes the root port from a bridge. Does the alternate port take over?
lab: lab.clab.yml
probes:
  ping: { icmp: { from: h1, to: h2, rate: 5/s } }
ready: { hold: 6s, that: [ping.ok] }
params: { length: 25s }
timeline:
  - {
      id: remove,
      at: 1s,
      for: $length,
      exec: { node: s2, argv: [ovs-vsctl, del-port, p1], undo: [ovs-vsctl, add-port, br0, p1] },
    }
  - { id: show, at: 20s, act: { as: s2, argv: [ovs-appctl, rstp/show] } }
recovery: 6s
expect:
  - { name: the alternate port takes over, back: ping.ok, of: remove.start, within: 15s }
