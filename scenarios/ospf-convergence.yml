name: ospf-convergence
about: >
  The direct link between two OSPF routers fails, once silently and once with its carrier.
  How long until packets take the other way, and where does the time go?
tags: [physics]

lab: ../labs/ospf-square/ospf-square.clab.yml

params:
  # where between two hellos the link fails; for the least and the most that it can take:
  # sweep: { phase: { from: 0ms, to: 900ms, step: 100ms } }
  phase: 0ms

observe:
  core: { ospf: {} }
  fib: { routes: { prefixes: [10.0.1.0/24, 10.0.2.0/24] } }

probes:
  users: { path: { from: client, to: server, rate: 100/s } }

ready: { hold: 10s, that: [core.full, fib.complete, users.ok] }

timeline:
  - { id: silent, at: 1s + $phase, for: 15s, black-hole: { link: direct } }
  - { id: unplugged, at: 35s, for: 10s, carrier-loss: { link: direct } }

recovery: 20s

measure:
  silent-loss: { time: not users.answered, during: silent }
  silent-cut: { convergence: users, of: silent.start }
  carrier-cut: { convergence: users, of: unplugged.start }
  way-back: { convergence: users, of: silent.end }
  all-tables: { convergence: fib, of: silent.start }

answer: >-
  Packets took the other way {silent-cut} after the silent failure and {carrier-cut} after the loss of carrier,
  and the direct one again {way-back} after it was back

expect:
  - name: users are served when the dead interval is over
    back: users.answered
    of: silent.start
    within: 4500ms
  - name: and at once when the carrier tells
    back: users.answered
    of: unplugged.start
    within: 500ms
  - name: no loop lasts
    always: fib.loops == 0
    budget: { longest: 500ms }
