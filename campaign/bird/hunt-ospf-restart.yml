name: bird-ospf-restart
about: OSPF routers restart gracefully while links fail. Do all kernel routes return?
lab: { file: lab.clab.yml, env: { GRACEFUL: planned } }

observe:
  fib: { routes: { prefixes: [10.1.0.1/32, 10.4.0.1/32] } }
  state: { inventory: {} }

ready: { within: 3m, hold: 60s, that: [fib.complete] }
settled: [fib.complete, state.restored]

# birdc fails while BIRD is down, which is not an error here.
timeline:
  - id: graceful-${node}
    each: { node: [1, 2, 3, 4] }
    at: ${node}00s
    exec: { node: 'r${node}', argv: [sh, -c, 'timeout 5 birdc graceful restart; true'], undo: [] }

recovery: 120s

hunt:
  kinds: [exec, carrier-loss, black-hole, admin-down]
  longest-fault: 60s
  longest-schedule: 12m
