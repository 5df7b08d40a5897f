name: etcd-snapshot-record-order-control
about: The same faults without the slow disk.
lab: lab.clab.yml
needs: { memory: 2GiB }
observe:
  log:
    values:
      nodes: e3
      log: {}
      poll: 200ms
      signals:
        received: { count: 'applied incoming Raft snapshot' }
probes:
  orders:
    ledger:
      { store: etcd, from: client, to: [e1, e2], members: [e1, e2, e3], rate: 25/s, timeout: 1s }
ready: { within: 60s, hold: 2s, that: [orders.ok] }
recovery: 5s
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
timeline:
  - { id: cut, at: 8s, for: 1150ms, refuse: { node: e3 } }
  - id: crash
    when: { that: log.e3.received > 0, hold: 800ms, after: cut.end, at-most: 8s }
    for: 5s
    kill: { node: e3, service: cmd }
