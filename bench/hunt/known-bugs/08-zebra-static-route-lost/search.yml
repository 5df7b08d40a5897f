name: static-route-search
about: An FRR router with a static route. Does it reach the server once the faults are over?
lab: lab.clab.yml

observe:
  fib: { routes: { nodes: [router], prefixes: [10.9.0.1/32] } }

ready: { within: 60s, hold: 2s, that: [fib.complete] }

timeline:
  - { id: slow, at: 1s, for: 5s, impair: { link: lan, delay: 5ms } }

recovery: 45s

expect:
  - name: the route is there from 30 s after the last fault on
    always: fib.complete
    during: recovery.start + 30s .. run.end
