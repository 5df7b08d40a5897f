# Runs in the existing lab, and with `lab: ring/ring.clab.yml` in namespaces. The checks that start with "wrong:" fail in both.
name: cables
lab: { attach: ring }

observe:
  core: { ospf: { poll: 500ms } }
  load: { traffic: { links: [r2~sw] } }

probes:
  across: { udp: { from: r1, to: r3, address: 10.255.0.3, rate: 20/s, flows: 2 } }
  direct: { icmp: { from: r1, to: r3, address: '2001:db8:13::3', rate: 20/s } }
  to-r2: { icmp: { from: r1, to: r2, address: 10.255.0.2, rate: 20/s } }

ready: { within: 60s, hold: 500ms, that: [core.neighbors == 3, across.ok, direct.ok, to-r2.ok] }

timeline:
  - { id: pulled, at: 500ms, for: 9s, carrier-loss: { link: r1~r3 } }
  - { id: flood, at: 0s, for: 9500ms, storm: { end: 'r1:eth3', direction: out, rate: 500/s } }
  - { id: flap, at: 10s, for: 300ms, every: 600ms, times: 3, carrier-loss: { link: r1~r3 } }
  - { id: off, at: 12s, for: 3s, node-stop: { node: r2 } }
  # These act in r2, before and after its boot.
  - { id: slow, at: 11s, for: 500ms, keep: true, impair: { link: r1~r2, toward: r1, delay: 100ms } }
  - id: hole
    when: { that: [to-r2.answered, to-r2.ok, core.neighbors == 3], after: off.end, hold: 1s }
    for: 1500ms
    black-hole: { link: r1~r2, toward: r1 }

recovery:
  { until: [core.neighbors == 3, across.ok, direct.ok, to-r2.ok], hold: 500ms, at-most: 40s }

measure:
  rerouted: { convergence: across, of: pulled.start }
  flooded: { max: load.storm-rate, during: flood }

expect:
  - { name: traffic is rerouted before the dead interval, that: rerouted < 3s }
  - { name: 'wrong: the link stays usable', always: direct.ok, during: pulled }
  - { name: the IPv6 addresses survive a flap, back: direct.answered, of: flap.end, within: 10s }
  - { name: the switch floods the storm, that: flooded > 400/s }
  - { name: 'wrong: the switch stops the storm', always: load.storm-rate < 100/s, during: flood }
  - { name: 'wrong: a stopped router answers', always: to-r2.ok, during: off }
  - { name: the router returns behind its delay, at: hole.start, that: to-r2.rtt >= 100ms }
  - { name: its hellos are captured again, at: hole.start, that: 'core.hello-gap["r1","r2"] < 3s' }
  - { name: a new fault acts on it, eventually: not to-r2.answered, of: hole.start, within: 1s }
