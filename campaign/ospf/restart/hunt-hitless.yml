name: ospf-hitless
about: Does traffic continue during one graceful restart?
lab: lab.clab.yml

observe:
  igp: { ospf: { poll: 30s } }
  fib:
    routes:
      nodes: [core, abr1, abr2, edge, branch]
      prefixes: [10.0.255.1, 10.1.255.4, 10.2.255.5, 192.0.2.1, 198.51.100.1, 203.0.113.1]

ready: { within: 5m, hold: 40s, that: [igp.neighbors == 7] }
recovery: 90s

# Use --runs 9: the check holds only for a single restart. watchfrr starts ospfd again after each of these faults.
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
  # RFC 3623, section 1: the neighbors keep announcing the restarting router, and its forwarding table stays in place.
  - { name: no route is lost, always: 'all(fib.size[*] >= fib.size[*] at 0s)' }

hunt:
  kinds: [exec]
