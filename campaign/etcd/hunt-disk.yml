name: etcd-disk
# The initial corruption check triggers ../bugs/etcd-compactor-before-start.
lab: { file: lab.clab.yml, env: { INITIAL_CHECK: 'false' } }
needs: { memory: 2GiB }
observe:
  db:
    values:
      nodes: role=member
      http: { port: 2379, path: /health }
      accept: [503]
      poll: 3s
      signals:
        healthy: { matches: '"health":"true"' }
      derived:
        healthy: count(db.*.responds and db.*.healthy)
  app:
    values:
      nodes: client
      log: {}
      signals:
        current: { match: 'current: (yes|no)', type: boolean, missing: false }
        watches: { count: 'bad watch', better: lower }
        revisions: { count: 'bad revision', better: lower }
        hashes: { count: 'bad hash', better: lower }
probes:
  orders:
    ledger: { store: etcd, from: [client], to: [e1, e2, e3], registers: 2, rate: 8/s, timeout: 1s }
ready: { within: 60s, hold: 2s, that: [db.healthy == 3, orders.ok, app.client.current] }
recovery: { until: ready, at-most: 150s }
# "etcd API guarantees" in the manual promises durability and strict serializability.
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
  - { name: the registers are linearizable, that: orders.linearizable, at: run.end }
  - { name: watches are ordered and reliable, always: app.client.watches == 0 }
  - { name: revisions never decrease, always: app.client.revisions == 0 }
  - { name: all members have the same data, always: app.client.hashes == 0 }
hunt:
  nodes: role=member
  kinds: [disk-slow, node-stop, kill, refuse]
  longest-fault: 12s
  longest-schedule: 100s
  accept:
    - check:
        - no acknowledged write is lost
        - the registers are linearizable
        - watches are ordered and reliable
        - revisions never decrease
        - all members have the same data
        - settled
      faults: [{ node-stop: {} }, { node-stop: { unsynced: lose } }]
      reason: see ../bugs/etcd-snapshot-rename-lost
