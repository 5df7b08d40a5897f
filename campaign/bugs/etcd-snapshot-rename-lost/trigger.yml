name: etcd-snapshot-rename-lost
about: A follower loses power one second after it has applied a snapshot from the leader. Does it have all writes afterwards?
lab: ../etcd-snapshot-record-order/lab.clab.yml
needs: { memory: 2GiB }
observe:
  log:
    values:
      nodes: e3
      log: {}
      poll: 200ms
      signals:
        applied: { count: 'closed old backend file' }
  # A linearizable read of the key that the client writes. Its version is the number of writes.
  db:
    values:
      nodes: role=member
      http: { port: 2379, path: /v3/kv/range, method: POST, body: '{"key":"YQ=="}' }
      poll: 2s
      signals:
        writes: { match: '"version":"(\d+)"', type: number, missing: 0 }
ready: { within: 60s, hold: 2s, that: [db.e1.writes == 0, db.e3.writes == 0] }
timeline:
  - { id: cut, at: 1s, for: 10s, refuse: { node: e3 } }
  - id: write
    at: 2s
    exec:
      node: client
      argv:
        - python3
        - -c
        - |
          from urllib.request import urlopen
          for _ in range(30): urlopen("http://10.0.0.1:2379/v3/kv/put", b'{"key":"YQ=="}').read()
      undo: []
  - id: power
    when: { that: log.e3.applied > 0, hold: 1s, after: cut.end, at-most: 20s }
    for: 2s
    node-stop: { node: e3, unsynced: lose }
recovery: 15s
settled: [db.e1.writes == 30, db.e3.writes == 30]
