name: ospf-areas
about: Does every router return to its original routes once the faults are over?
lab: lab.clab.yml

observe:
  igp: { ospf: { poll: 30s } }
  fib:
    routes:
      nodes: [core, abr1, abr2, edge, branch]
      # Only IPv4, because ospf6d loses equal-cost paths. fib.size also counts the IPv6 routes.
      prefixes:
        [10.0.255.1, 10.1.255.4, 10.2.255.5, 10.2.99.1, 192.0.2.1, 198.51.100.1, 203.0.113.1]
      derived:
        multipath: count(fib.via["core",*] == several) + count(fib.via["abr1",*] == several) + count(fib.via["abr2",*] == several) + count(fib.via["edge",*] == several) + count(fib.via["branch",*] == several)

ready: { within: 5m, hold: 80s, that: [igp.neighbors == 7] }
recovery: 135s

# The hunt also tries these faults: crashes that watchfrr repairs, and commands of an operator.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [core, abr2, edge], daemon: [ospfd, ospf6d, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: restart-${node}
    each: { node: [core, abr2, edge] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill $$(cat /run/frr/ospfd.pid); true'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - { id: clear-abr, node: abr2, do: 'clear ip ospf process' }
        - { id: clear6-abr, node: abr2, do: 'clear ipv6 ospf6 process' }
        - { id: clear-edge, node: edge, do: 'clear ip ospf process' }
        - { id: clear6-branch, node: branch, do: 'clear ipv6 ospf6 process' }
    at: 1s
    exec: { node: '${c.node}', argv: [sh, /cli.sh, '${c.do}'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - {
            id: range,
            node: abr1,
            in: 'router ospf',
            do: 'no area 2 range 10.2.0.0/16',
            undo: 'area 2 range 10.2.0.0/16',
          }
        - {
            id: redistribute,
            node: edge,
            in: 'router ospf',
            do: 'no redistribute static',
            undo: 'redistribute static',
          }
        - {
            id: redistribute6,
            node: edge,
            in: 'router ospf6',
            do: 'no redistribute static',
            undo: 'redistribute static',
          }
        - {
            id: summary,
            node: branch,
            in: 'router ospf',
            do: 'no summary-address 203.0.113.0/24',
            undo: 'summary-address 203.0.113.0/24',
          }
        - {
            id: summary6,
            node: branch,
            in: 'router ospf6',
            do: 'no summary-address 2001:db8:5::/48',
            undo: 'summary-address 2001:db8:5::/48',
          }
        - {
            id: drain,
            node: abr2,
            in: 'router ospf',
            do: 'max-metric router-lsa administrative',
            undo: 'no max-metric router-lsa administrative',
          }
        - {
            id: cost6,
            node: abr2,
            in: 'interface eth2',
            do: 'ipv6 ospf6 cost 500',
            undo: 'no ipv6 ospf6 cost 500',
          }
    at: 1s
    for: 10s
    exec:
      {
        node: '${c.node}',
        argv: [sh, /cli.sh, configure, '${c.in}', '${c.do}'],
        undo: [sh, /cli.sh, configure, '${c.in}', '${c.undo}'],
      }

expect:
  # RFC 2328, section 16, and RFC 5340, section 4.8: the routes depend only on the current topology.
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
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop, node-pause]
  longest-fault: 70s
  longest-schedule: 100s
  accept:
    - check: [the routes return, the equal-cost paths return]
      faults: [{ carrier-loss: { link: abr1~edge } }]
      reason: see ../bugs/frr-zebra-skipped-update
    - check: [the routes return, the equal-cost paths return]
      faults: [{ node-stop: { node: edge } }]
      reason: see ../bugs/frr-zebra-skipped-update
    - check: [the routes return, the equal-cost paths return]
      faults:
        [
          {
            exec:
              { argv: [sh, /cli.sh, configure, router ospf, no summary-address 203.0.113.0/24] },
          },
        ]
      reason: see ../bugs/frr-ospf-summary-readded
    - check: [the routes return, the equal-cost paths return]
      faults:
        [
          {
            exec:
              { argv: [sh, /cli.sh, configure, router ospf6, no summary-address 2001:db8:5::/48] },
          },
        ]
      reason: see ../bugs/frr-ospf-summary-readded
