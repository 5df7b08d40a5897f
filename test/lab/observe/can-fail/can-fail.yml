# The name of each check starts with its correct result.
name: can-fail
lab: can-fail.clab.yml
observe:
  core: { ospf: {} }
  fast: { bfd: {} }
  typo: { address: { address: 10.9.9.9, derived: { twice: 'count(typo.holds[*]) > 1' } } }
  late: { address: { address: 10.0.0.100 } }
  log:
    {
      values:
        {
          nodes: background,
          log: { program: python3 },
          signals: &errors { errors: { count: ERROR } },
        },
    }
  idle: { values: { nodes: background, log: {}, signals: *errors } }
  elsewhere: { values: { nodes: redirected, log: {}, signals: *errors } }
  app:
    values:
      nodes: background
      tcp: { port: 7000 }
      poll: 500ms
      signals: { role: { states: [leader, follower] } }
      derived: { leaders: count(app.*.responds and app.*.role == leader) }
ready:
  {
    hold: 1s,
    that:
      [core.full, typo.holders == 0, late.holders == 0, app.leaders == 1, log.background.responds],
  }
timeline:
  - { id: cut, at: 1s, for: 6s, black-hole: { link: r1~r2 } }
  - { id: assign, at: 3s, act: { as: r1, argv: [ip, address, add, 10.0.0.100/32, dev, lo] } }
  - { id: slow, at: 4s, act: { as: background, argv: [touch, /run/slow] } }
  - { id: broken, at: 8s, act: { as: background, argv: [mv, /run/slow, /run/broken] } }
  - { id: repaired, at: 12s, act: { as: background, argv: [rm, /run/broken] } }
  - { id: frozen, at: 13s, for: 4s, pause: { node: background, process: python3 } }
recovery: 2s
expect:
  - { name: fail - lost neighbor, never: 'core.state["r1","r2"] == down' }
  - { name: fail - lost neighbor by its other name, always: 'core.state["r1","r2"] != none' }
  - { name: inconclusive - flaps without BFD, always: 'fast.flaps["r1","r2"] == 0' }
  - { name: inconclusive - failure without BFD, eventually: not fast.up, of: cut.start, within: 3s }
  - { name: inconclusive - address of no node, always: typo.holders <= 1 }
  - { name: inconclusive - derived from that address, never: typo.twice }
  - { name: pass - address that appears later, always: late.holders <= 1 }
  - { name: pass - node that never takes it, never: 'late.holds["r2"]' }
  - { name: fail - output of a background program, always: log.background.errors == 0 }
  - { name: inconclusive - output of a placeholder, always: idle.background.errors == 0 }
  - { name: inconclusive - redirected output, always: elsewhere.redirected.errors == 0 }
  - { name: inconclusive - slow leader, that: app.leaders == 0, at: 6s }
  - { name: inconclusive - leader that closes connections, that: app.leaders == 0, at: 10s }
  - { name: pass - paused leader, that: app.leaders == 0, at: frozen.start + 2s }
