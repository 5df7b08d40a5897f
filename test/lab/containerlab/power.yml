name: power
about: Powers a host off, fills its /run, and pauses it. Its neighbor sees the same under every driver.
lab: labs/pair.clab.yml

probes:
  users: { icmp: { from: b, to: a, rate: 20/s } }

observe:
  wires: { link: {} }

ready: { within: 60s, hold: 1s, that: [users.ok, wires.up] }

timeline:
  - { id: off, at: 1s, for: 5s, node-stop: { node: a } }
  - { id: full, after: off + 20s, for: 2s, disk-full: { node: a, path: /run } }
  - { id: still, after: full + 1s, for: 4s, node-pause: { node: a } }

recovery: 5s

expect:
  - { name: ping fails after the power loss, eventually: not users.ok, of: off.start, within: 3s }
  - {
      name: the links lose carrier after the power loss,
      eventually: not wires.up,
      of: off.start,
      within: 3s,
    }
  - { name: the node boots, eventually: users.ok and wires.up, of: off.end, within: 19s, hold: 1s }
  - { name: a full disk does not affect the network, always: users.ok, during: full }
  - { name: ping fails during the pause, eventually: not users.ok, of: still.start, within: 3s }
  - { name: the links keep carrier during the pause, always: wires.up, during: still }
  - {
      name: ping recovers after the pause,
      eventually: users.ok,
      of: still.end,
      within: 3s,
      hold: 1s,
    }
