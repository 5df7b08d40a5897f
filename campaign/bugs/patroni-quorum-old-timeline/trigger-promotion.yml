name: patroni-quorum-old-timeline-promotion
about: The primary loses power. Its successor loses power just after its promotion, and the first primary boots again.
lab: { file: ../../patroni/lab.clab.yml, env: { MODE: quorum } }
needs: { memory: 3GiB }
observe:
  api:
    values:
      nodes: role=member
      http: { port: 8008, path: /patroni }
      poll: 2s
      accept: [503]
      signals:
        primary: { matches: '"role": "primary"' }
        streaming: { matches: '"replication_state": "streaming"' }
      derived:
        primaries: count(api.*.responds and api.*.primary)
        replicas: count(api.*.responds and api.*.streaming)
        primary: which(api.*.responds and api.*.primary)
  log:
    values:
      nodes: role=member
      log: {}
      poll: 100ms
      signals:
        promotions: { count: 'selected new timeline ID: 2' }
      derived:
        promoted: count(log.*.promotions > 0)
        successor: which(log.*.promotions > 0)
probes:
  orders:
    ledger:
      {
        store: postgres,
        from: client,
        to: [p1, p2, p3],
        rate: 5/s,
        timeout: 180ms,
        login: { user: postgres },
      }
ready: { within: 180s, hold: 10s, that: [api.primaries == 1, api.replicas == 2, orders.ok] }
timeline:
  - id: first
    at: 1s
    for: 34s
    node-stop: { node: { now: api.primary }, unsynced: lose }
  # Without etcd, the successor cannot write /sync. That gives the other standby time to connect and to acknowledge commits.
  - id: no-etcd
    when: { that: log.promoted == 1, after: first.start, at-most: 28s }
    for: 15s
    drop: { node: { now: log.successor }, flow: { protocol: tcp, destination-port: 2379 } }
  - id: second
    when:
      { that: 'orders.told["client"] == acked', hold: 1500ms, after: no-etcd.start, at-most: 12s }
    for: 35s
    node-stop: { node: { now: log.successor }, unsynced: lose }
recovery: { until: ready, at-most: 60s }
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
