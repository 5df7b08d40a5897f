name: mariadb-healthy
about: Writes to the primary and reads from the replica, without a fault.
lab: mariadb-replication.clab.yml
probes:
  orders:
    ledger:
      store: mariadb-replication
      from: [near, far]
      to: { near: [db-b, db-a], far: db-b }
      registers: 1
      read-only: far
ready: { that: orders.ok, hold: 3s, within: 3m }
recovery: 3s
measure:
  lost: { value: orders.lost, at: run.end }
  stale: { value: orders.stale, at: run.end }
