name: patroni
lab: { file: lab.clab.yml, env: { MODE: 'on', FAILSAFE: 'true' } }
needs: { memory: 3GiB }
observe:
  api:
    values:
      nodes: role=member
      http: { port: 8008, path: /patroni }
      poll: 5s
      accept: [503]
      signals:
        primary: { matches: '"role": "primary"' }
        streaming: { matches: '"replication_state": "streaming"' }
      derived:
        primaries: count(api.*.responds and api.*.primary)
        replicas: count(api.*.responds and api.*.streaming)
        primary: which(api.*.responds and api.*.primary)
# After a link failure, a replica reports "streaming", but gets no WAL until the next TCP retransmission. The long settle waits for it.
probes:
  orders:
    ledger:
      {
        store: postgres,
        from: client,
        to: [p1, p2, p3],
        rate: 1/s,
        timeout: 900ms,
        settle: 70s,
        login: { user: postgres },
      }
ready: { within: 120s, hold: 10s, that: [api.primaries == 1, api.replicas == 2, orders.ok] }
recovery: { until: ready, at-most: 300s }
expect:
  # "Replication modes" in the manual promises this for synchronous_mode_strict.
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
hunt:
  nodes: [role=member, dcs]
  kinds: [node-stop, kill, restart, black-hole, partition, pause, disk-slow]
  longest-fault: 60s
  longest-schedule: 200s
