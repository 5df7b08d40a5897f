name: patroni-quorum-switchover-control
about: The same steps with synchronous_mode on instead of quorum.
lab: { file: ../../patroni/lab.clab.yml, env: { MODE: 'on' } }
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
  - id: stall
    at: 1s
    for: 70s
    drop:
      {
        node: { pick: 1, of: { now: api.*.streaming } },
        flow: { protocol: tcp, source-port: 5432 },
      }
  - id: switchover
    at: 11s
    act:
      {
        as: { hit-by: stall },
        argv:
          [
            sh,
            -c,
            'patronictl -c /run/patroni.yml switchover --force --candidate p$$ID >/tmp/log 2>&1 &',
          ],
      }
recovery: { until: ready, at-most: 40s }
expect:
  - { name: no acknowledged write is lost, that: orders.lost == 0, at: run.end }
