name: redis-cluster
about: Migrates a slot, and then cuts off a master together with one client. Each ledger has its own slot.
lab: redis-cluster.clab.yml
probes:
  split:
    {
      ledger:
        {
          store: redis-cluster,
          from: [near, far],
          to: &all [m3, m2, m1, r1],
          rate: 5/s,
          timeout: 1s,
        },
    }
  moved:
    { ledger: { store: redis-cluster, from: far, to: m3, members: *all, rate: 10/s, registers: 1 } }
  calm: { ledger: { store: redis-cluster, from: far, to: m3, members: *all, rate: 2/s } }
  steady:
    ledger:
      {
        store: redis-cluster,
        from: [near, far],
        to: { near: m1, far: r1 },
        members: *all,
        registers: 1,
        read-only: far,
        rate: 5/s,
      }
  # The migration of this slot never ends.
  stuck:
    { ledger: { store: redis-cluster, from: far, to: m3, members: *all, rate: 2/s, settle: 1s } }
  # The owner of this slot is not among the members.
  foreign: { ledger: { store: redis-cluster, from: far, to: m3, rate: 2/s, settle: 1s } }
ready: { that: [split.ok, moved.ok], hold: 3s }
timeline:
  - { id: open, at: 0s, act: { as: m2, argv: [sh, /redis-cluster.sh, open, moved] } }
  - { id: move, at: 1s, act: { as: m2, argv: [sh, /redis-cluster.sh, move, moved] } }
  - { id: close, at: 2s, act: { as: m2, argv: [sh, /redis-cluster.sh, close, moved] } }
  - { id: open-stuck, at: 3s, act: { as: m2, argv: [sh, /redis-cluster.sh, open, stuck] } }
  - { id: cut, at: 4s, for: 8s, partition: { groups: [[m1, near], [m2, m3, r1, far]] } }
recovery: { until: ready, at-most: 30s }
measure:
  split-lost: { value: split.lost, at: run.end }
  moved-lost: { value: moved.lost, at: run.end }
  calm-lost: { value: calm.lost, at: run.end }
  stale: { value: steady.stale, at: run.end }
expect:
  - { name: stuck, that: stuck.lost == 0, at: run.end }
  - { name: foreign, that: foreign.lost == 0, at: run.end }
  - { name: linearizable, that: moved.linearizable, at: run.end }
