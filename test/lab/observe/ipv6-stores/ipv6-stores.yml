name: ipv6-stores
about: databases that listen only on IPv6 are observed and read back
lab: ipv6-stores.clab.yml
observe:
  replication: { replication: { poll: 500ms } }
  sentinels: { quorum: { poll: 500ms } }
probes:
  orders:
    ledger: { store: redis, from: replica, to: master, members: [master, replica], rate: 5/s }
ready: { within: 10s, that: [replication.in-sync, sentinels.leader == master, orders.ok] }
timeline:
  - { id: cut, at: 0s, for: 500ms, black-hole: { link: master~replica } }
recovery: 2s
expect:
  - { name: one primary, always: replication.primaries == 1 }
