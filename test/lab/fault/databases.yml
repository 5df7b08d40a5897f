# Faults on database services, measured with each database's client.
name: databases
lab: { file: databases.clab.yml }

observe: { replication: { replication: { nodes: [pg] } } }
probes:
  rows: { ledger: { store: postgres, from: client, to: pg, rate: 5/s, timeout: 1s } }
  items: { ledger: { store: redis, from: client, to: redis, rate: 5/s, timeout: 1s } }
  keys: { ledger: { store: etcd, from: client, to: etcd, rate: 5/s, timeout: 1s } }

ready: { within: 60s, hold: 1s, that: [rows.ok, items.ok, keys.ok, replication.primary == pg] }

timeline:
  - id: paused
    at: 1s
    for: 2s
    faults:
      - { pause: { node: pg, service: postgres } }
      - { pause: { node: redis, service: redis } }
      - { pause: { node: etcd, service: etcd } }
  - id: slow
    at: 5s
    for: 3s
    faults:
      - { disk-slow: { node: pg, service: postgres, delay: 200ms } }
      - { disk-slow: { node: redis, service: redis, delay: 200ms } }
      - { disk-slow: { node: etcd, service: etcd, delay: 200ms } }
  - id: skewed
    at: 10s
    for: 4s
    faults:
      - { clock-skew: { node: pg, service: postgres, ahead: 1h } }
      - { clock-skew: { node: redis, service: redis, ahead: 1h } }
  - {
      id: pg-time,
      at: 13s,
      act:
        {
          as: pg,
          argv: [psql, -qtAU, postgres, -h, /tmp, -c, 'select extract(epoch from now())::bigint'],
        },
    }
  - { id: redis-time, at: 13s, act: { as: redis, argv: [redis-cli, time] } }
  - { id: true-time, at: 13s, act: { as: client, argv: [date, '+%s'] } }
  - id: restarted
    at: 16s
    for: 1s
    faults:
      - { restart: { node: pg, service: postgres } }
      - { restart: { node: redis, service: redis } }
      - { restart: { node: etcd, service: etcd } }
  - id: killed
    at: 20s
    for: 2s
    faults:
      - { kill: { node: pg, service: postgres } }
      - { kill: { node: redis, service: redis } }
      - { kill: { node: etcd, service: etcd } }
  - id: disk-full
    at: 25s
    for: 2s
    faults:
      - { disk-full: { node: pg, path: /var/lib/postgresql } }
      - { disk-full: { node: redis, path: /var/lib/redis } }
      - { disk-full: { node: etcd, path: /var/lib/etcd } }
  - {
      id: pg-full,
      at: 26s,
      act:
        {
          as: pg,
          rc: 1,
          argv:
            [
              psql,
              -U,
              postgres,
              -h,
              /tmp,
              -c,
              'create table large as select generate_series(1, 100000)',
            ],
        },
    }
  - { id: redis-full, at: 26s, act: { as: redis, argv: [redis-cli, save] } }
  - { id: power-off, at: 29s, for: 2s, node-stop: { node: [pg, redis, etcd] } }

# etcd exits if its database file must grow while the disk is full. The power-off starts it again.
may-exit: [{ node: etcd, program: etcd, code: 1, during: disk-full }]

recovery: { until: ready, at-most: 60s }
