name: redis-pair-trigger
about: Redis with one replica and Sentinel. Do writes that both servers had stay?
lab: lab.clab.yml

observe:
  copies: { replication: {} }
probes:
  orders: { ledger: { store: redis, from: client, to: [redis1, redis2], rate: 5/s } }

ready: { within: 60s, hold: 5s, that: [copies.in-sync, orders.ok] }

timeline:
  - { id: crash, at: 1s, for: 5s, kill: { node: redis2, service: redis } }
  - { id: cut, at: 3s, for: 20s, black-hole: { link: redis1~sw } }

recovery: 30s

expect:
  # replication is asynchronous, so writes during a fault may be lost; older ones may not
  - name: no write that was acknowledged before the first fault is lost
    that: orders.lost == 0
    at: 0s
