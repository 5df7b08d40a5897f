name: local-client
about: a client on the node of its etcd member, and a read-only client behind a link that fails
lab: local-client.clab.yml
probes:
  keys:
    ledger:
      { store: etcd, from: [db, reader], to: db, registers: 2, read-only: reader, timeout: 300ms }
  # The reader queries its own node, which has no database.
  unanswered:
    ledger:
      store: etcd
      from: [db, reader]
      to: { db: db, reader: 10.0.1.2 }
      registers: 1
      read-only: reader
      rate: 2/s
ready: { within: 60s, hold: 1s, that: [keys.ok] }
timeline:
  - { id: cut, at: 1s, for: 2s, black-hole: { link: db~reader } }
recovery: 2s
measure:
  local: { max: 'keys.outage["db"]', during: cut }
  remote: { max: 'keys.outage["reader"]', during: cut }
expect:
  - {
      name: consistent,
      that: keys.stale == 0 and keys.linearizable and keys.lost == 0,
      at: run.end,
    }
