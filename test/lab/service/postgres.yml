name: postgres
about: Promotes an asynchronous standby while the link is cut. The old primary accepts more writes, and is then rewound.
lab: ../../../labs/postgres-sites/postgres-sites.clab.yml
observe: { replication: { replication: { poll: 500ms } } }
ready: { within: 300s, hold: 2s, that: [replication.in-sync] }
timeline:
  - { id: cut, at: 2s, for: 15s, black-hole: { link: wan } }
  - { id: promote, at: 5s, act: { as: pg-b, argv: [pg-node, promote] } }
  - id: write
    at: 10s
    act:
      as: pg-a
      argv:
        [
          psql,
          -U,
          postgres,
          -h,
          /run/postgresql,
          -c,
          'create table t as select generate_series(1, 1000)',
        ]
  - { id: follow, after: cut + 3s, act: { as: pg-a, argv: [pg-node, follow, 10.1.0.2] } }
  - { id: power-off, after: cut + 20s, for: 5s, node-stop: { node: pg-a } }
  - { id: killed, after: power-off + 15s, for: 3s, kill: { node: pg-b, service: postgres } }
recovery: { until: [replication.in-sync], at-most: 60s }
measure:
  two-primaries: { time: replication.primaries > 1, during: run }
  unreplicated: { max: 'replication.parted["pg-a"]', during: run }
expect:
  - {
      name: both servers accept writes,
      eventually: replication.primaries == 2,
      of: promote.start,
      within: 5s,
    }
  - {
      name: the old primary diverges,
      eventually: replication.diverged == 1,
      of: write.start,
      within: 3s,
    }
  - {
      name: the old primary follows the new primary,
      eventually: replication.in-sync and replication.primary == pg-b,
      of: follow.start,
      within: 15s,
      hold: 3s,
    }
  - {
      name: the standby keeps its data after a power loss,
      eventually: replication.in-sync,
      of: power-off.end,
      within: 10s,
    }
