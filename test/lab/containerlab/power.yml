name: power
about: Powers a host off, fills its /run, and pauses it. Its neighbor sees the same under every driver.
lab: labs/pair.clab.yml

probes:
  ping: { icmp: { from: b, to: a, rate: 20/s } }

observe:
  wires: { link: {} }

ready: { within: 60s, hold: 1s, that: [ping.ok, wires.up] }

timeline:
  - { id: off, at: 1s, for: 5s, node-stop: { node: a } }
  - { id: disk-full, after: off + 20s, for: 2s, disk-full: { node: a, path: /run } }
  - { id: paused, after: disk-full + 1s, for: 4s, node-pause: { node: a } }

recovery: 5s

expect:
  - { name: ping fails after the power loss, eventually: not ping.ok, of: off.start, within: 3s }
  - {
      name: the links lose carrier after the power loss,
      eventually: not wires.up,
      of: off.start,
      within: 3s,
    }
  - { name: the node boots, eventually: ping.ok and wires.up, of: off.end, within: 19s, hold: 1s }
  - { name: a full disk does not affect the network, always: ping.ok, during: disk-full }
  - { name: ping fails during the pause, eventually: not ping.ok, of: paused.start, within: 3s }
  - { name: the links keep carrier during the pause, always: wires.up, during: paused }
  - {
      name: ping recovers after the pause,
      eventually: ping.ok,
      of: paused.end,
      within: 3s,
      hold: 1s,
    }
