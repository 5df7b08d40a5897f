# Faults on processes and nodes, measured by ps, ip and fping in the nodes while the faults are active.
name: processes
lab: { file: ../../../labs/vrrp-pair/vrrp-pair.clab.yml }

observe:
  gw: { vrrp: { group: 51 } }

ready: { within: 30s, hold: 5s, that: [gw.master == r1] }

timeline:
  - { id: skewed, at: 1s, for: 26s, clock-skew: { node: r2, service: keepalived, ahead: 30d } }
  - { id: killed, at: 5s, for: 10s, kill: { node: r1, service: keepalived } }
  - { id: killed-ps, at: 10s, for: 1ms, exec: { node: r1, argv: [ps, ax, -o, comm], undo: [] } }
  - {
      id: killed-r2,
      at: 11s,
      for: 1ms,
      exec: { node: r2, argv: [ip, -br, address, show, eth1], undo: [] },
    }
  - { id: restarted-ps, at: 16s, for: 1ms, exec: { node: r1, argv: [ps, ax, -o, comm], undo: [] } }
  - { id: paused, at: 30s, for: 10s, pause: { node: r1, process: keepalived } }
  - {
      id: paused-tcpdump,
      at: 36s,
      for: 1ms,
      exec:
        { node: r1, argv: [timeout, '2', tcpdump, -ni, eth1, src, 10.0.0.1], undo: [], rc: 124 },
    }
  - {
      id: paused-r1,
      at: 39s,
      for: 1ms,
      exec: { node: r1, argv: [ip, -br, address, show, eth1], undo: [] },
    }
  - {
      id: paused-r2,
      at: 39s,
      for: 1ms,
      exec: { node: r2, argv: [ip, -br, address, show, eth1], undo: [] },
    }
  - {
      id: resumed-r2,
      at: 45s,
      for: 1ms,
      exec: { node: r2, argv: [ip, -br, address, show, eth1], undo: [] },
    }
  - {
      id: before-restart,
      at: 50s,
      for: 1ms,
      exec: { node: r1, argv: [pidof, keepalived], undo: [] },
    }
  - { id: restarted, at: 51s, for: 1s, restart: { node: r1, service: keepalived } }
  - {
      id: after-restart,
      at: 55s,
      for: 1ms,
      exec: { node: r1, argv: [pidof, keepalived], undo: [] },
    }
  - { id: stopped, at: 60s, for: 10s, node-stop: { node: r1 } }
  - {
      id: stopped-ping,
      at: 65s,
      for: 1ms,
      exec: { node: r2, argv: [fping, -r0, 10.0.0.1], undo: [], rc: 1 },
    }
  - {
      id: stopped-switch,
      at: 66s,
      for: 1ms,
      exec: { node: sw, argv: [ip, -br, link, show, eth1], undo: [] },
    }
  - {
      id: booted-switch,
      at: 72s,
      for: 1ms,
      exec: { node: sw, argv: [ip, -br, link, show, eth1], undo: [] },
    }
  - {
      id: booted-links,
      at: 72s,
      for: 1ms,
      exec: { node: r1, argv: [ip, -br, link, show, eth1], undo: [] },
    }
  - {
      id: booted-ping,
      at: 73s,
      for: 1ms,
      exec: { node: r2, argv: [fping, -r0, 10.0.0.1], undo: [] },
    }
  - { id: node-paused, at: 80s, for: 10s, node-pause: { node: r1 } }
  - {
      id: node-paused-switch,
      at: 85s,
      for: 1ms,
      exec: { node: sw, argv: [ip, -br, link, show, eth1], undo: [] },
    }
  - {
      id: node-paused-ping,
      at: 86s,
      for: 1ms,
      exec: { node: r2, argv: [fping, -r0, 10.0.0.1], undo: [], rc: 1 },
    }
  - {
      id: node-resumed-ping,
      at: 92s,
      for: 1ms,
      exec: { node: r2, argv: [fping, -r0, 10.0.0.1], undo: [] },
    }

recovery: { until: ready, at-most: 30s }
