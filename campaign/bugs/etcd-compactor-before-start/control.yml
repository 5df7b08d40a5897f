name: etcd-compactor-before-start-control
about: The same fault without InitialCorruptCheck.
lab: { file: ../../etcd/lab.clab.yml, env: { INITIAL_CHECK: 'false' } }
needs: { memory: 2GiB }
probes:
  orders:
    ledger: { store: etcd, from: client, to: [e1, e2, e3], rate: 3/s, timeout: 1s }
ready: { within: 60s, hold: 3s, that: [orders.ok] }
timeline:
  - { id: crash, at: 1s, for: 3500ms, kill: { node: role=member, service: cmd } }
recovery: 25s
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
