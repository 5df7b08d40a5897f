name: bird-bgp
about: eBGP with BFD and graceful restart. Do all sessions and kernel routes return after the faults?
lab: { file: lab.clab.yml, env: { CONF: bgp.conf, GRACEFUL: 'yes' } }

observe:
  bgp: { bgp: { nodes: [r1, r2, r3, r4], poll: 15s } }
  fib: { routes: { prefixes: [10.1.0.1/32, 10.4.0.1/32, 'fd01::1/128', 'fd04::1/128'] } }
  state: { inventory: {} }

ready: { within: 5m, hold: 20s, that: [bgp.sessions == 5, fib.complete] }
settled: [bgp.sessions == 5, fib.complete, state.unchanged]

timeline:
  - { id: reload, at: 1s, kill: { node: r2, service: cmd, signal: HUP, restart: false } }

# The manual's "graceful restart wait" is 240 s by default.
recovery: { until: ready, hold: 30s, at-most: 300s }

hunt:
  except-kinds:
    [disk-full, disk-slow, memory-pressure, cpu-pressure, storm, duplicate-ip, mac-flapping]
  longest-fault: 90s
  longest-schedule: 10m
