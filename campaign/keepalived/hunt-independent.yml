name: keepalived-independent
about: Four independent instances, with interfaces and addresses that come and go. Does the preferred router get everything back?
lab: { file: lab.clab.yml, env: { CONF: independent.conf } }

observe:
  vlan4: { address: { address: 10.0.10.254, nodes: [r1, r2] } }
  vlan6: { address: { address: 'fe80::10:254', nodes: [r1, r2] } }
  lan6: { address: { address: 'fd00:1::254', nodes: [r1, r2] } }
  wan4: { address: { address: 10.0.2.254, nodes: [r1, r2] } }
  state: { inventory: {} }

ready:
  { hold: 6s, that: [vlan4.holder == r1, vlan6.holder == r1, lan6.holder == r1, wan4.holder == r1] }
settled:
  [vlan4.holder == r1, vlan6.holder == r1, lan6.holder == r1, wan4.holder == r1, state.unchanged]

timeline:
  - { id: reload, at: 1s, kill: { node: r1, service: cmd, signal: HUP, restart: false } }
  - {
      id: vlan,
      at: 3s,
      for: 5s,
      exec: { node: r1, argv: [ip, link, del, vlan10], undo: [sh, /vlan.sh] },
    }
  - id: drain
    at: 15s
    for: 5s
    exec: { node: r1, argv: [sh, -c, echo 1 >/run/drain], undo: [sh, -c, echo 0 >/run/drain] }
  - id: address
    at: 30s
    for: 5s
    exec:
      {
        node: r1,
        argv: [ip, address, del, 10.0.2.1/24, dev, eth2],
        undo: [ip, address, add, 10.0.2.1/24, dev, eth2],
      }
  - {
      id: edit-priority,
      at: 45s,
      for: 5s,
      exec: { node: r1, argv: [sh, /edit.sh, 's/=150/=50/'], undo: [sh, /edit.sh, 's/=50/=150/'] },
    }
  - {
      id: edit-route,
      at: 75s,
      for: 5s,
      exec:
        {
          node: r1,
          argv: [sh, /edit.sh, 's/10.9.0.0/10.6.0.0/'],
          undo: [sh, /edit.sh, 's/10.6.0.0/10.9.0.0/'],
        },
    }
  - {
      id: edit-address,
      at: 90s,
      for: 5s,
      exec:
        {
          node: r1,
          argv: [sh, /edit.sh, 's/2.254/2.253/'],
          undo: [sh, /edit.sh, 's/2.253/2.254/'],
        },
    }
  # The parent process starts the VRRP process again.
  - {
      id: crash,
      at: 105s,
      exec: { node: r1, argv: [sh, -c, 'kill -KILL $$(cat /run/vrrp*.pid) || true'], undo: [] },
    }

# The parent process waits for up to 60 s before it starts a VRRP process that crashed repeatedly.
recovery: { until: ready, at-most: 80s }

hunt:
  nodes: [r1]
  kinds: [carrier-loss, admin-down, restart, kill, pause, exec]
  longest-fault: 20s
  longest-schedule: 3m
  accept:
    - check: settled
      faults:
        - { kill: { node: r1, service: cmd } }
        - { exec: { argv: [ip, link, del, vlan10] } }
        - { exec: { node: r1 } }
      reason: see ../bugs/keepalived-vmac-name-lost
