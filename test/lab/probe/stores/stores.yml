name: stores
about: Checks how the PostgreSQL and Redis adapters report acknowledged writes, rejected writes and killed servers.
lab: stores.clab.yml
probes:
  rows: { ledger: { store: postgres, from: client, to: pg, rate: 10/s, registers: 1 } }
  items: { ledger: { store: redis, from: client, to: redis, rate: 10/s, registers: 1 } }
  # The proxy listens on a different port than the database.
  orders:
    ledger:
      store: redis
      from: client
      to: proxy
      port: 6380
      members: redis
      member-port: 6379
      rate: 10/s
ready: { within: 60s, hold: 1s, that: [rows.ok, items.ok, orders.ok] }
timeline:
  - id: reject-rows
    at: 1s
    act:
      as: pg
      argv:
        [
          psql,
          -qU,
          postgres,
          -h,
          /run/postgresql,
          -c,
          'alter system set default_transaction_read_only = on',
          -c,
          'select pg_reload_conf()',
        ]
  - {
      id: reject-items,
      at: 1s,
      act: { as: redis, argv: [redis-cli, config, set, min-replicas-to-write, '1'] },
    }
  - id: allow-rows
    at: 3s
    act:
      as: pg
      argv:
        [
          psql,
          -qU,
          postgres,
          -h,
          /run/postgresql,
          -c,
          'set default_transaction_read_only = off',
          -c,
          'alter system reset default_transaction_read_only',
          -c,
          'select pg_reload_conf()',
        ]
  - {
      id: allow-items,
      at: 3s,
      act: { as: redis, argv: [redis-cli, config, set, min-replicas-to-write, '0'] },
    }
  - id: killed
    at: 5s
    for: 2s
    faults:
      - { kill: { node: pg, service: postgres } }
      - { kill: { node: redis, service: redis } }
recovery: { until: ready, at-most: 30s }
measure:
  rows-lost: { value: rows.lost, at: run.end }
  items-lost: { value: items.lost, at: run.end }
  orders-lost: { value: orders.lost, at: run.end }
