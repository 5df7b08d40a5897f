name: frr-ospf-restart-loses-externals-control
about: ospfd crashes on both routers. Does r2 announce its static route again?
lab: { file: lab.clab.yml, env: { R2: r2-control.conf } }
observe:
  fib: { routes: { nodes: [r1], prefixes: [10.255.0.2, 192.0.2.0/24] } }
ready: { hold: 10s, that: ['fib.via["r1","192.0.2.0/24"] == r2'] }
timeline:
  - id: crash-${node}
    each: { node: [r1, r2] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/ospfd.pid)'], undo: [] }
recovery: 90s
settled: fib.via["r1","10.255.0.2"] == r2
expect:
  - { name: the external route returns, that: 'fib.via["r1","192.0.2.0/24"] == r2', at: run.end }
