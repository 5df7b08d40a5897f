name: frr-evpn-stale-neighbor-control
about: A machine moves to leaf2 while zebra is down there. Does routed traffic reach it afterward?
lab: ../../evpn/mobility/lab.clab.yml
observe:
  kernel:
    values:
      nodes: [leaf2, leaf3]
      run: [sh, -c, 'ip neighbor show 10.0.10.1 dev br10; ip route show vrf red 10.0.10.1']
      poll: 5s
      signals:
        remote: { matches: extern_learn }
        route: { matches: via 10.255.0.2 }
probes:
  routed: { icmp: { from: far, to: 10.0.10.1, rate: 1/s } }
ready: { hold: 15s, that: [routed.ok] }
timeline:
  # watchfrr is paused, so that it restarts zebra only after the move.
  - id: crash
    at: 1s
    for: 5s
    exec:
      node: leaf2
      argv: [sh, -c, 'cd /run/frr; kill -STOP $$(cat watchfrr.pid); kill -TERM $$(cat zebra.pid)']
      undo: [sh, -c, 'kill -CONT $$(cat /run/frr/watchfrr.pid)']
  # The machine moves to leaf2, and leaf1 withdraws its routes.
  - { id: move, at: 2s, for: 3s, carrier-loss: { link: leaf1~vm } }
recovery: 70s
# In real time, watchfrr's first script can exit with 1 while the leaves create their interfaces.
may-exit: [{ node: role=router, program: watchfrr.sh }]
settled: true
expect:
  - {
      name: leaf2 has no remote entry for its own machine,
      that: not kernel.leaf2.remote,
      at: run.end,
    }
  - { name: leaf3 has a host route through leaf2, that: kernel.leaf3.route, at: run.end }
  - { name: routed traffic returns, always: routed.answered, during: crash.end + 55s .. run.end }
