name: ospf-restart
about: Does every router return to its original routes after graceful restarts and other faults?
lab: lab.clab.yml

observe:
  igp: { ospf: { poll: 30s } }
  fib:
    routes:
      nodes: [core, abr1, abr2, edge, branch]
      prefixes:
        [10.0.255.1, 10.1.255.4, 10.2.255.5, 10.2.99.1, 192.0.2.1, 198.51.100.1, 203.0.113.1]
      derived:
        multipath: count(fib.via["core",*] == several) + count(fib.via["abr1",*] == several) + count(fib.via["abr2",*] == several) + count(fib.via["edge",*] == several) + count(fib.via["branch",*] == several)

ready: { within: 5m, hold: 40s, that: [igp.neighbors == 7] }
recovery: 135s

# watchfrr starts ospfd again after each of these faults.
timeline:
  - id: planned-${node}
    each: { node: [core, abr1, abr2, edge, branch] }
    at: 1s
    exec:
      {
        node: '${node}',
        argv:
          [
            sh,
            -c,
            'sh /cli.sh "graceful-restart prepare ip ospf"; kill $$(cat /run/frr/ospfd.pid); true',
          ],
        undo: [],
      }
  - id: crash-${node}
    each: { node: [core, abr2, edge, branch] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/ospfd.pid); true'], undo: [] }

expect:
  # RFC 3623, section 2.3: after the grace period of 60 s, the routes depend only on the current topology.
  - {
      name: the routes return,
      always: 'all(fib.size[*] == fib.size[*] at 0s)',
      during: after the last fault + 120s,
    }
  - {
      name: the equal-cost paths return,
      always: fib.multipath == fib.multipath at 0s,
      during: after the last fault + 120s,
    }
  - { name: no loop remains, always: fib.loops == 0, during: after the last fault + 120s }

hunt:
  nodes: role=router
  kinds: [exec, carrier-loss, black-hole]
  longest-fault: 70s
  longest-schedule: 100s
