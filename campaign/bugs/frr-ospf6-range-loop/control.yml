name: frr-ospf6-range-loop-control
about: The backbone link fails for 10 s. Do the border routers still discard packets to unused addresses of their range?
lab: { file: lab.clab.yml, env: { CONF: -control.conf } }
observe:
  fib: { routes: { nodes: [abr1, abr2], prefixes: ['fd00:2::99'] } }
  igp: { ospf: { version: 3 } }
ready: { hold: 10s, that: [igp.neighbors == 3] }
timeline:
  - { id: cut, at: 1s, for: 10s, carrier-loss: { link: abr1~abr2 } }
recovery: 40s
expect:
  # RFC 2328, section 11.1, and section 16.2, step 3.
  - { name: no loop remains, always: fib.loops == 0, during: cut.end + 30s .. run.end }
