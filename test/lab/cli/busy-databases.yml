# The databases have slow disks, and the clients write continuously. Whenever the run is killed, every database is in
# the middle of a write.
name: busy-databases
lab: ../fault/databases.clab.yml

probes:
  rows: { ledger: { store: postgres, from: client, to: pg, rate: 50/s } }
  items: { ledger: { store: redis, from: client, to: redis, rate: 50/s } }
  keys: { ledger: { store: etcd, from: client, to: etcd, rate: 50/s } }

ready: { within: 60s, hold: 100ms, that: [rows.ok, items.ok, keys.ok] }

timeline:
  - id: slow
    at: 0s
    for: 10m
    faults:
      - { disk-slow: { node: pg, service: postgres, delay: 200ms } }
      - { disk-slow: { node: redis, service: redis, delay: 200ms } }
      - { disk-slow: { node: etcd, service: etcd, delay: 200ms } }

recovery: 1s
