name: isis-levels
about: Does every router return to its original routes once the faults are over?
lab: lab.clab.yml

observe:
  igp: { isis: { poll: 30s } }
  fib:
    routes:
      nodes: [core, border1, border2, access]
      prefixes:
        [
          10.255.0.1,
          10.255.0.2,
          10.255.0.3,
          10.255.0.4,
          192.0.2.35,
          'fd00::1',
          'fd00::2',
          'fd00::3',
          'fd00::4',
        ]
      derived:
        multipath: count(fib.via["core",*] == several) + count(fib.via["border1",*] == several) + count(fib.via["border2",*] == several) + count(fib.via["access",*] == several)

ready: { within: 5m, hold: 70s, that: [igp.neighbors == 6] }
recovery: 115s

# The hunt also tries these faults: crashes that watchfrr repairs, and commands of an operator.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [core, border1, access], daemon: [isisd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: restart-${node}
    each: { node: [core, border1, access] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill $$(cat /run/frr/isisd.pid); true'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - { id: clear-core, node: core, do: 'clear isis neighbor' }
        - { id: clear-border, node: border1, do: 'clear isis neighbor' }
    at: 1s
    exec: { node: '${c.node}', argv: [sh, /cli.sh, '${c.do}'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - {
            id: redistribute,
            node: core,
            in: 'router isis lab',
            do: 'no redistribute ipv4 static level-2',
            undo: 'redistribute ipv4 static level-2',
          }
        - {
            id: drain,
            node: border2,
            in: 'router isis lab',
            do: 'set-overload-bit',
            undo: 'no set-overload-bit',
          }
        - {
            id: high-metrics,
            node: border1,
            in: 'router isis lab',
            do: 'advertise-high-metrics',
            undo: 'no advertise-high-metrics',
          }
        - {
            id: passive,
            node: border2,
            in: 'interface eth1',
            do: 'isis passive',
            undo: 'no isis passive',
          }
        - {
            id: metric,
            node: access,
            in: 'interface eth1',
            do: 'isis metric 500',
            undo: 'no isis metric 500',
          }
        - {
            id: priority,
            node: core,
            in: 'interface eth1',
            do: 'isis priority 100',
            undo: 'no isis priority 100',
          }
        - {
            id: level,
            node: border1,
            in: 'interface eth3',
            do: 'isis circuit-type level-1',
            undo: 'isis circuit-type level-1-2',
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
  # ISO 10589, section 7.2: the routes depend only on the current topology.
  - {
      name: the routes return,
      always: 'all(fib.size[*] == fib.size[*] at 0s)',
      during: after the last fault + 100s,
    }
  - {
      name: the equal-cost paths return,
      always: fib.multipath == fib.multipath at 0s,
      during: after the last fault + 100s,
    }
  - { name: no loop remains, always: fib.loops == 0, during: after the last fault + 100s }

hunt:
  nodes: role=router
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop, node-pause]
  longest-fault: 70s
  longest-schedule: 100s
