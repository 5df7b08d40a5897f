name: valkey-sentinel-pause-remains-control
about: A coordinated failover starts after the replica has reconnected. Does the write pause on the primary end?
lab: lab.clab.yml
observe:
  primary:
    values:
      nodes: v1
      run: [valkey-cli, info, clients]
      signals: { paused: { matches: 'paused_actions:write' } }
  sentinel:
    values:
      nodes: sentinel
      run: [valkey-cli, -p, '26379', sentinel, replicas, lab]
      signals: { replica: { matches: 'master-link-status\s+ok' } }
ready: { that: [sentinel.sentinel.replica], within: 60s }
timeline:
  - { id: cut, at: 1s, for: 4s, partition: { groups: [v1, v2] } }
  - {
      id: disconnect,
      at: 2s,
      exec: { node: v1, argv: [valkey-cli, -e, client, kill, type, replica], undo: [] },
    }
  - id: failover
    at: 10s
    exec:
      {
        node: sentinel,
        argv: [valkey-cli, -e, -p, '26379', sentinel, failover, lab, coordinated],
        undo: [],
      }
recovery: 32s
expect:
  - {
      name: writes are not paused,
      never: primary.v1.paused,
      during: failover.start + 10s .. failover.start + 30s,
    }
