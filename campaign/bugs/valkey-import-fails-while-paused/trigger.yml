name: valkey-import-fails-while-paused
about: The source of a slot migration crashes while the target waits for its replica in a manual failover.
lab: lab.clab.yml
probes:
  target: { tcp: { from: v3, to: 10.0.0.2, port: 6379, rate: 1/s } }
ready: { that: [target.ok], hold: 1s }
timeline:
  - { id: migrate, at: 1s, for: 14s, exec: { node: v1, argv: [sh, /setup.sh], undo: [] } }
  - {
      id: lag,
      at: 7500ms,
      for: 6s,
      drop: { node: v3, flow: { protocol: tcp, source-port: 6379 }, larger-than: 100B },
    }
  - {
      id: write,
      at: 8s,
      for: 1s,
      exec:
        {
          node: v2,
          argv: [valkey-cli, -e, set, a, this write does not reach the replica],
          undo: [],
        },
    }
  - {
      id: failover,
      at: 8500ms,
      for: 1s,
      exec: { node: v3, argv: [valkey-cli, -e, cluster, failover], undo: [] },
    }
  - { id: crash, at: 10s, for: 2s, kill: { node: v1, service: cmd } }
recovery: 5s
expect:
  - { name: the target stays up, always: target.ok }
