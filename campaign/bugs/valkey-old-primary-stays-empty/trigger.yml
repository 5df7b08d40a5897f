name: valkey-old-primary-stays-empty
about: A slot leaves a shard while its old primary is down. Does the old primary return as a replica?
lab: lab.clab.yml
observe:
  db:
    values:
      nodes: [v1, v4]
      run: [valkey-cli, info, replication]
      signals:
        primary: { matches: 'role:master' }
ready: { hold: 1s, that: [db.v1.primary, db.v4.primary] }
timeline:
  - { id: create, at: 1s, act: { as: v1, argv: [sh, /operate.sh, create] } }
  - { id: crash, at: 12s, for: 14s, kill: { node: v1, service: cmd } }
  - { id: migrate, at: 22s, act: { as: v4, argv: [sh, /operate.sh, migrate] } }
  # The short pause only decides the order: v1 hears from v4 first, and from v2 later.
  - { id: order, at: 25500ms, for: 2s, pause: { node: v2, service: cmd } }
  - { id: state, at: 45s, act: { as: v1, argv: [valkey-cli, cluster, nodes] } }
recovery: 2s
settled: [db.v4.primary, not db.v1.primary]
