name: crashes
lab: managed-nodes.clab.yml
probes:
  ping: { icmp: { from: web, to: a, rate: 5/s } }
ready: { hold: 500ms, that: [ping.ok] }
timeline:
  - { id: crash, at: 1s, act: { as: a, argv: [pkill, -SEGV, -f, server.sh] } }
recovery: 2s
expect:
  - { name: the node stays up, always: ping.ok }
