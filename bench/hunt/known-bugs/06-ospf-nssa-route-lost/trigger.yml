name: ospf-branch-trigger
about: Two OSPF routers and a server. Does core reach the server once the faults are over?
lab: lab.clab.yml

observe:
  igp: { ospf: {} }
  fib: { routes: { nodes: [core], prefixes: [10.9.0.1/32] } }

ready: { within: 60s, hold: 10s, that: [igp.neighbors == 1, fib.complete] }

timeline:
  - { id: cut, at: 1s, for: 10s, carrier-loss: { link: uplink } }
  - { id: blip, at: 3s, for: 2s, carrier-loss: { link: lan } }

recovery: 45s

expect:
  - name: the route is there from 30 s after the last fault on
    always: fib.complete
    during: recovery.start + 30s .. run.end
