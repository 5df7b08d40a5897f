# Faults in an existing lab. The link r1 - r3 comes first, because it is the shortest path between their loopbacks. The times
# allow for a busy machine, where a command in a container takes a second or two.
name: attached
lab: { attach: ring }

observe:
  core: { ospf: { poll: 500ms } }

probes:
  ping-r3: { icmp: { from: r1, to: r3, address: 10.0.13.3, rate: 50/s } }
  ping-r2: { icmp: { from: r1, to: r2, address: 10.0.12.2, rate: 50/s } }
  switched: { icmp: { from: r1, to: r2, address: 172.31.0.2, rate: 10/s } }

ready: { within: 60s, hold: 3s, that: [core.neighbors == 3] }

timeline:
  - { id: slow, at: 1s, for: 5s, impair: { link: r1~r3, toward: r3, delay: 40ms } }
  - { id: lossy, at: 2s, for: 5s, impair: { link: r1~r2, loss: 30% } }
  - { id: silent, at: 8s, for: 8s, drop: { link: r1~r2, protocol: ospf-hello, toward: r2 } }
  - { id: split, at: 20s, for: 4s, partition: { groups: [[r1], [r2, r3]] } }
  - { id: paused, at: 34s, for: 10s, pause: { node: r2, service: ospfd } }
  - { id: killed, at: 50s, for: 3s, kill: { node: r2, service: ospfd } }
  - { id: hole, at: 65s, for: 10s, route: { node: r1, black-hole: 10.0.13.3/32 } }
  - {
      id: high-cost,
      at: 77s,
      for: 3s,
      config:
        {
          node: r1,
          vtysh: [interface eth1, ip ospf cost 500],
          undo: [interface eth1, no ip ospf cost 500],
        },
    }
  # Changes to one node run in turn, and those of high-cost can take seconds on a busy machine.
  - { id: shut, at: 88s, for: 1s, admin-down: { end: 'r1:eth1' } }

recovery: { until: [core.neighbors == 3, ping-r3.ok, ping-r2.ok], hold: 2s, at-most: 30s }

expect:
  - name: the delay is measurable
    eventually: ping-r3.rtt >= 40ms
    of: slow.start
    within: 3s
  - name: a silent cut drops the adjacency within the dead interval
    eventually: 'core.state["r2","r1"] != full'
    of: silent.start
    within: 6s
  - name: a partition stops traffic
    eventually: not ping-r3.ok
    of: split.start
    within: 3s
  - name: a partition stops traffic through a switch
    eventually: not switched.ok
    of: split.start
    within: 3s
  - name: a paused daemon loses its neighbors
    eventually: 'core.state["r1","r2"] != full'
    of: paused.start
    within: 10s
  - name: the supervisor restarts a killed daemon
    eventually: core.neighbors == 3
    of: killed.end
    within: 30s
  - name: a black hole stops traffic
    eventually: not ping-r3.ok
    of: hole.start
    within: 10s
