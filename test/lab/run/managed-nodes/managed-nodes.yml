name: managed-nodes
lab: managed-nodes.clab.yml
probes:
  page: { http: { from: b, to: web, rate: 2/s } }
  ping: { icmp: { from: web, to: a, rate: 5/s } }
ready: { hold: 500ms, that: [page.ok, ping.ok] }
may-exit:
  - { node: loop, program: cmd, code: 3 }
timeline:
  - { id: paused, at: 0s, for: 13s, node-pause: { node: loop } }
  - { id: left, at: 1s, for: 2s, kill: { node: a, service: cmd, signal: TERM, restart: false } }
  - { id: held, at: 4s, for: 2s, kill: { node: a, service: cmd, signal: TERM } }
  - { id: restarted, at: 7s, for: 1s, restart: { node: a, service: cmd } }
  - { id: stopped, at: 9s, for: 1s, node-stop: { node: [a, b] } }
  - { id: rebooted, at: 14s, for: 1s, kill: { node: a, service: cmd, restart: false } }
  - {
      id: daemon,
      at: 1s,
      for: 2s,
      kill: { node: web, service: nginx, signal: ABRT, restart: false },
    }
  - { id: cut, at: 16s, for: 3s, black-hole: { link: web~sw } }
expect:
  - { name: the probe notices the cut, eventually: not page.ok, of: cut.start, within: 3s }
