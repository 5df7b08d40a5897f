name: ledger
lab: { attach: store }
params:
  keep: { default: false }
  duration: { default: 1s }
probes:
  orders: { ledger: { store: etcd, from: client, to: db, rate: 5/s, registers: 1, keep: $keep } }
ready: { within: 60s, hold: 1s, that: [orders.ok] }
timeline: [{ id: slow, at: 1s, for: $duration, impair: { link: db~client, delay: 5ms } }]
recovery: 1s
expect: [{ name: nothing is lost, that: orders.lost == 0, at: run.end }]
