name: bgp-fabric
about: Does every router return to its original routes once the faults are over?
lab: lab.clab.yml

observe:
  fabric: { bgp: { poll: 30s } }
  fast: { bfd: { poll: 30s } }
  fib:
    routes:
      nodes: [spine1, spine2, leaf1, leaf2]
      prefixes:
        [
          10.255.0.11,
          10.255.0.12,
          192.0.2.1,
          198.51.100.1,
          203.0.113.1,
          'fd00::11',
          'fd00::12',
          '2001:db8:1::1',
        ]
      derived:
        multipath: count(fib.via["spine1",*] == several) + count(fib.via["spine2",*] == several) + count(fib.via["leaf1",*] == several) + count(fib.via["leaf2",*] == several)

ready: { within: 5m, hold: 65s, that: [fabric.sessions == 4, fast.sessions == 4] }
recovery: 145s

# The hunt also tries these faults: crashes that watchfrr repairs, and commands of an operator.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [spine1, leaf1, leaf2], daemon: [bgpd, bfdd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: restart-${node}
    each: { node: [spine1, leaf1, leaf2] }
    at: 1s
    exec: { node: '${node}', argv: [sh, -c, 'kill $$(cat /run/frr/bgpd.pid); true'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - { id: refresh, node: leaf1, do: 'clear bgp * soft' }
        - { id: refresh-spine, node: spine2, do: 'clear bgp * soft' }
    at: 1s
    exec: { node: '${c.node}', argv: [sh, /cli.sh, '${c.do}'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - {
            id: drain,
            node: spine1,
            in: 'router bgp',
            do: 'bgp graceful-shutdown',
            undo: 'no bgp graceful-shutdown',
          }
        - {
            id: shutdown,
            node: leaf1,
            in: 'router bgp',
            do: 'neighbor 10.1.1.1 shutdown',
            undo: 'no neighbor 10.1.1.1 shutdown',
          }
        - {
            id: shutdown-all,
            node: spine2,
            in: 'router bgp',
            do: 'bgp shutdown',
            undo: 'no bgp shutdown',
          }
        - {
            id: bfd-shutdown,
            node: leaf2,
            in: 'bfd;profile slow',
            do: 'shutdown',
            undo: 'no shutdown',
          }
        - {
            id: redistribute,
            node: leaf1,
            in: 'router bgp;address-family ipv4',
            do: 'no redistribute static',
            undo: 'redistribute static',
          }
        - {
            id: ipv6,
            node: leaf2,
            in: 'router bgp;address-family ipv6',
            do: 'no neighbor fabric activate',
            undo: 'neighbor fabric activate',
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
  # RFC 4271, section 9.1, and RFC 4724, section 4: the routes depend only on the current sessions once the restart timers have expired.
  - {
      name: the routes return,
      always: 'all(fib.size[*] == fib.size[*] at 0s)',
      during: after the last fault + 130s,
    }
  - {
      name: the equal-cost paths return,
      always: fib.multipath == fib.multipath at 0s,
      during: after the last fault + 130s,
    }
  - { name: no loop remains, always: fib.loops == 0, during: after the last fault + 130s }

hunt:
  nodes: role=router
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop, node-pause]
  longest-fault: 70s
  longest-schedule: 100s
