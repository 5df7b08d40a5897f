name: power-failure
about: >
  PostgreSQL and Redis lose power while a client writes to them. One server of each kind syncs every write, and the other leaves
  that to the kernel. Which acknowledged writes are lost?
tags: [cluster]

lab: ../labs/power-failure/power-failure.clab.yml

probes:
  pg-on: { ledger: { store: postgres, from: client, to: pg-on, rate: 2/s } }
  pg-off: { ledger: { store: postgres, from: client, to: pg-off, rate: 2/s } }
  redis-always: { ledger: { store: redis, from: client, to: redis-always, rate: 2/s } }
  redis-no: { ledger: { store: redis, from: client, to: redis-no, rate: 2/s } }

ready: { within: 60s, that: [pg-on.ok, pg-off.ok, redis-always.ok, redis-no.ok] }

# The kernel writes dirty data back after about 30 s. At other times, the servers that do not sync may not even start
# again: PostgreSQL finds an empty lock file before the first writeback, and Redis finds zeros in its log after it.
timeline:
  - id: redis-outage
    at: 10s
    for: 2s
    node-stop: { node: [redis-always, redis-no], unsynced: lose }
  - id: postgres-outage
    at: 45s
    for: 2s
    node-stop: { node: [pg-on, pg-off], unsynced: lose }

recovery: { until: ready, at-most: 30s }

measure:
  postgres-lost: { value: pg-off.lost, at: run.end }
  redis-lost: { value: redis-no.lost, at: run.end }

answer: >
  PostgreSQL with fsync=off lost {postgres-lost} acknowledged writes, and Redis with appendfsync no lost {redis-lost}

expect:
  - name: PostgreSQL with fsync=on loses no write
    that: pg-on.lost == 0
    at: run.end
  - name: Redis with appendfsync always loses no write
    that: redis-always.lost == 0
    at: run.end
