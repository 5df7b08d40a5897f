name: bird-ibgp
about: iBGP over OSPF, while an operator reloads and restarts protocols. Do all sessions and kernel routes return?
lab: { file: lab.clab.yml, env: { CONF: ibgp.conf, GRACEFUL: 'yes' } }

observe:
  bgp: { bgp: { nodes: [r1, r2, r3, r4], poll: 10s } }
  fib: { routes: { prefixes: [10.1.0.1/32, 10.2.0.1/32, 10.4.0.1/32] } }
  state: { inventory: {} }

ready: { within: 6m, hold: 30s, that: [bgp.sessions == 6, fib.complete] }
settled: [bgp.sessions == 6, fib.complete, state.restored]

# birdc fails while BIRD is down, which is not an error here.
timeline:
  - id: policy
    at: 1s
    for: 5s
    exec:
      node: r2
      argv:
        [
          sh,
          -c,
          'echo "define DRAINED = true;" >/run/bird/policy.conf; timeout 5 birdc configure; true',
        ]
      undo:
        [
          sh,
          -c,
          'echo "define DRAINED = false;" >/run/bird/policy.conf; timeout 5 birdc configure; true',
        ]
  - {
      id: reload,
      at: 10s,
      exec: { node: r2, argv: [sh, -c, 'timeout 5 birdc reload all; true'], undo: [] },
    }
  - {
      id: restart-igp,
      at: 15s,
      exec: { node: r2, argv: [sh, -c, 'timeout 5 birdc restart backbone; true'], undo: [] },
    }
  - {
      id: restart-pipe,
      at: 20s,
      exec: { node: r2, argv: [sh, -c, 'timeout 5 birdc restart pipe1; true'], undo: [] },
    }
  - {
      id: restart-all,
      at: 25s,
      exec: { node: r2, argv: [sh, -c, 'timeout 5 birdc restart all; true'], undo: [] },
    }

# This covers "graceful restart wait" and one scan of the kernel table.
recovery: { until: ready, hold: 70s, at-most: 300s }

hunt:
  nodes: [r2, r4]
  kinds: [carrier-loss, admin-down, black-hole, impair, kill, restart, pause, exec, bgp-reset]
  longest-fault: 60s
  longest-schedule: 10m
