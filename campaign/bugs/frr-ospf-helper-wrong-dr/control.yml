name: frr-ospf-helper-wrong-dr-control
about: ospfd on r2 restarts gracefully. Do the two routers still reach each other afterward?
lab: lab.clab.yml
observe:
  fib: { routes: { prefixes: [10.255.0.1, 10.255.0.2] } }
ready: { within: 2m, hold: 12s, that: [fib.complete] }
timeline:
  # The dead time is above 39 s just after a hello of r1. watchfrr starts ospfd 5 s after the kill, which is 7 s before a hello.
  - id: restart
    at: 1s
    exec:
      node: r2
      argv:
        - sh
        - -c
        - |
          (
            until vtysh -c 'show ip ospf neighbor' | grep -q ' 39[.][0-9]*s 10.0.0.1'; do sleep 0.2; done
            sleep 8
            vtysh -c 'graceful-restart prepare ip ospf'
            kill $$(cat /run/frr/ospfd.pid)
          ) >/dev/null 2>&1 &
      undo: []
recovery: 150s
settled: true
expect:
  - { name: the routes return, that: fib.complete, at: run.end }
