name: frr-ospf-helper-wrong-dr
about: ospfd on r2 restarts gracefully. Do the two routers still reach each other afterward?
lab: lab.clab.yml
observe:
  fib: { routes: { prefixes: [10.255.0.1, 10.255.0.2] } }
ready: { within: 2m, hold: 12s, that: [fib.complete] }
timeline:
  - id: restart
    at: 5s # watchfrr starts ospfd 5 s later, which is 3 s before a hello of r1.
    exec:
      {
        node: r2,
        argv:
          [sh, -c, 'vtysh -c "graceful-restart prepare ip ospf"; kill $$(cat /run/frr/ospfd.pid)'],
        undo: [],
      }
recovery: 130s
settled: true
expect:
  - { name: the routes return, that: fib.complete, at: run.end }
