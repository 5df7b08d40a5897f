# The guests' consoles show whether they have carrier.
name: cables
lab: { attach: vms }

observe:
  left:
    values:
      nodes: [vm1]
      run: [cli, cat /sys/class/net/eth1/carrier]
      poll: 4s
      signals: { up: { matches: '1' } }
  right:
    values:
      nodes: [vm2]
      run: [cli, cat /sys/class/net/eth0/carrier]
      poll: 4s
      signals: { up: { matches: '1' } }

probes:
  ping: { icmp: { from: h1, to: h2, address: 10.0.0.12, rate: 10/s, flows: 2 } }
  table: { prefixes: { from: h1, count: 1, first: 10.0.0.12/32, rate: 10/s } }

ready: { within: 90s, hold: 2s, that: [ping.ok, table.ok, left.vm1.up, right.vm2.up] }

timeline:
  - { id: pulled, at: 1s, for: 12s, carrier-loss: { link: vm1~vm2 } }
  - { id: off, at: 45s, for: 12s, node-stop: { node: vm1, unsaved: lose } }
  - id: hole
    when: { that: [ping.answered, ping.ok], after: off.end, hold: 2s, at-most: 10m }
    for: 3s
    black-hole: { link: vm1~vm2, toward: vm2 }

recovery: { until: [ping.ok, left.vm1.up, right.vm2.up], hold: 2s, at-most: 90s }

measure:
  flows-back: { convergence: ping, of: pulled.end }
  table-back: { convergence: table, of: pulled.end }

expect:
  - {
      name: both guests lose carrier,
      eventually: not left.vm1.up and not right.vm2.up,
      of: pulled.start,
      within: 11s,
    }
  - { name: the flows wait for spanning tree, that: flows-back > 3s }
  - { name: the prefix waits for spanning tree, that: table-back > 3s }
  - {
      name: the peer of a stopped node loses carrier,
      eventually: not right.vm2.up,
      of: off.start,
      within: 11s,
    }
  - {
      name: a fault acts on the new taps,
      eventually: not ping.answered,
      of: hole.start,
      within: 2s,
    }
