name: patroni-stale-leader-cache-control
about: The same faults with the etcd v2 API, for which Patroni has no cache.
lab: { file: ../../patroni/lab.clab.yml, env: { MODE: 'on', DCS_API: etcd } }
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
  - { id: frozen, at: 1s, for: 62s, pause: { node: { now: api.primary }, service: cmd } }
  # As in a paused VM, the watch events do not arrive, and TCP keepalive does not close the socket.
  - id: no-events
    may-be-idle: true
    at: 1s
    for: 62s
    drop:
      { node: { now: api.primary }, flow: { protocol: tcp, source-port: 2379 }, larger-than: 100B }
  - { id: crash, at: 38s, for: 30s, kill: { node: { now: api.*.responds }, service: cmd } }
recovery: { until: ready, at-most: 40s }
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
