name: patroni-quorum-old-timeline-control
about: The same faults with check_timeline.
lab: { file: ../../patroni/lab.clab.yml, env: { MODE: quorum, CHECK_TIMELINE: 'true' } }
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
probes:
  orders:
    ledger:
      {
        store: postgres,
        from: client,
        to: [p1, p2, p3],
        rate: 2/s,
        timeout: 400ms,
        login: { user: postgres },
      }
ready: { within: 180s, hold: 10s, that: [api.primaries == 1, api.replicas == 2, orders.ok] }
timeline:
  - { id: first, at: 1s, for: 38s, kill: { node: { now: api.primary }, service: cmd } }
  - { id: second, at: 36s, for: 30s, kill: { node: { now: api.primary }, service: cmd } }
  # Both remaining members may take the leader key. The delay only decides which of them is first.
  - id: slow
    at: 36s
    for: 30s
    impair:
      {
        node: { now: api.*.responds and api.*.streaming },
        delay: 200ms,
        match: { protocol: tcp, flow: { source-port: 2379 } },
      }
recovery: { until: ready, at-most: 40s }
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
