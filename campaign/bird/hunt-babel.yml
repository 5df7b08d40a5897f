name: bird-babel
about: Babel for IPv4 and IPv6. Do all routes return after the faults?
lab: { file: lab.clab.yml, env: { CONF: babel.conf } }

observe:
  fib: { routes: { prefixes: [10.1.0.1/32, 10.4.0.1/32, 'fd01::1/128', 'fd04::1/128'] } }

ready: { within: 3m, hold: 20s, that: [fib.complete] }

timeline:
  - { id: reload, at: 1s, kill: { node: r2, service: cmd, signal: HUP, restart: false } }

recovery: 70s

expect:
  # RFC 8966, 3.8.2: a router without a feasible route requests a new sequence number, and does not wait for the expiry.
  - { name: routes return within 60 s, always: fib.complete, during: after the last fault + 60s }

hunt:
  except-kinds:
    [disk-full, disk-slow, memory-pressure, cpu-pressure, storm, duplicate-ip, mac-flapping]
  longest-fault: 5m
  longest-schedule: 15m
