name: mariadb-replication
about: Cuts off the primary together with one client, promotes the replica, and then makes the old primary read-only.
lab: mariadb-replication.clab.yml
probes:
  orders:
    ledger:
      store: mariadb-replication
      from: [near, far]
      # The replica comes first, so the clients have to search for the primary.
      to: [db-b, db-a]
      rate: 5/s
      timeout: 1s
      settle: 2s
ready: { that: orders.ok, hold: 3s, within: 3m }
timeline:
  - { id: cut, at: 1s, for: 5s, partition: { groups: [[db-a, near], [db-b, far]] } }
  - {
      id: promote,
      at: 3s,
      act:
        { as: db-b, argv: [mariadb, -e, 'stop slave; reset slave all; set global read_only = 0'] },
    }
  - { id: demote, at: 7s, act: { as: db-a, argv: [mariadb, -e, 'set global read_only = 1'] } }
recovery: { until: ready, at-most: 30s }
measure:
  lost: { value: orders.lost, at: run.end }
