name: b2-control
about: r1 announces a LAN from an OSPF NSSA. Does the backbone have the route?
lab: { file: lab.clab.yml, env: { CONF: -control.conf } }

observe:
  fib: { routes: { nodes: [r3], prefixes: [10.9.0.0/24] } }

ready:
  within: 90s
  hold: 10s
  that:
    - fib.via["r3","10.9.0.0/24"] == r2

timeline:
  - { id: cut, at: 1s, for: 30s, carrier-loss: { link: lan } }
  - { id: split, at: 15s, for: 35s, black-hole: { link: east } }

recovery: 50s

expect:
  - name: r3 has the external route
    always: fib.via["r3","10.9.0.0/24"] == r2
    during: while no fault is active + 40s
