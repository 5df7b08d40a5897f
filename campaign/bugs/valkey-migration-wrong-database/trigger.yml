name: valkey-migration-wrong-database
about: A client writes to database 0 during the migration of a slot that also has a key in database 1.
lab: lab.clab.yml
observe:
  app:
    values:
      nodes: v1
      run: [sh, -c, cat /tmp/result || true]
      signals:
        value: { match: 'database 0: (\w+)', states: [old, new, pending], missing: pending }
ready: { that: [app.v1.responds], hold: 1s }
settled: true
timeline:
  - { id: migrate, at: 1s, act: { as: v1, argv: [sh, /migrate.sh, '1'] } }
recovery: 3s
expect:
  - { name: the acknowledged write survives, that: app.v1.value == new, at: run.end }
