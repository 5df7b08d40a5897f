name: bgp-reflectors
about: Does every router return to its original routes once the faults are over?
lab: lab.clab.yml

observe:
  ibgp: { bgp: { poll: 30s } }
  igp: { ospf: { poll: 30s } }
  fast: { bfd: { poll: 30s } }
  fib:
    routes:
      prefixes: [192.0.2.1, 198.51.100.1, 203.0.113.1]
      derived:
        multipath: count(fib.via["rr1",*] == several) + count(fib.via["rr2",*] == several) + count(fib.via["pe2",*] == several) + count(fib.via["pe3",*] == several) + count(fib.via["ce",*] == several)

ready:
  { within: 5m, hold: 35s, that: [ibgp.sessions == 8, igp.neighbors == 6, fast.sessions == 14] }
recovery: 75s

# The hunt also tries these faults: crashes that watchfrr repairs, and commands of an operator.
timeline:
  - id: crash-${node}-${daemon}
    each: { node: [rr2, pe1], daemon: [bgpd, bfdd, ospfd, zebra] }
    at: 1s
    exec:
      { node: '${node}', argv: [sh, -c, 'kill -9 $$(cat /run/frr/${daemon}.pid); true'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - { id: refresh, node: rr1, do: 'clear bgp * soft' }
        - { id: reset, node: rr2, do: 'clear bgp *' }
        - { id: clear-ospf, node: pe1, do: 'clear ip ospf process' }
    at: 1s
    exec: { node: '${c.node}', argv: [sh, /cli.sh, '${c.do}'], undo: [] }
  - id: ${c.id}
    each:
      c:
        - {
            id: drain,
            node: pe1,
            in: 'router bgp',
            do: 'bgp graceful-shutdown',
            undo: 'no bgp graceful-shutdown',
          }
        - {
            id: max-metric,
            node: rr1,
            in: 'router ospf',
            do: 'max-metric router-lsa administrative',
            undo: 'no max-metric router-lsa administrative',
          }
        - {
            id: shutdown,
            node: rr2,
            in: 'router bgp',
            do: 'neighbor clients shutdown',
            undo: 'no neighbor clients shutdown',
          }
        - {
            id: bfd-shutdown,
            node: pe3,
            in: 'bfd;profile slow',
            do: 'shutdown',
            undo: 'no shutdown',
          }
        - {
            id: add-path,
            node: rr1,
            in: 'router bgp;address-family ipv4',
            do: 'no neighbor clients addpath-tx-all-paths',
            undo: 'neighbor clients addpath-tx-all-paths',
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
  # RFC 4456 and RFC 2328. The limit covers a restart by watchfrr (15 s), two hellos (20 s), LSA retransmissions and a connect retry (10 s).
  - {
      name: the routes return,
      always: 'all(fib.size[*] == fib.size[*] at 0s)',
      during: after the last fault + 65s,
    }
  - {
      name: the equal-cost paths return,
      always: fib.multipath == fib.multipath at 0s,
      during: after the last fault + 65s,
    }
  - { name: no loop remains, always: fib.loops == 0, during: after the last fault + 65s }

hunt:
  kinds: [exec, carrier-loss, admin-down, black-hole, node-stop, node-pause]
  longest-fault: 50s
  longest-schedule: 100s
