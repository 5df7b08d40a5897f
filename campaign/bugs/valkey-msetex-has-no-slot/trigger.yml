name: valkey-msetex-has-no-slot
about: A client overwrites a key with MSETEX during the migration of its slot.
lab: lab.clab.yml
observe:
  app:
    values:
      nodes: v1
      run: [sh, -c, cat /tmp/result || true]
      signals:
        value: { match: 'value: (\w+)', states: [old, new, pending], missing: pending }
ready: { that: [app.v1.responds], hold: 1s }
settled: true
timeline:
  - { id: migrate, at: 1s, act: { as: v1, argv: [sh, /migrate.sh, msetex, '1'] } }
recovery: 3s
expect:
  - { name: the acknowledged write survives, that: app.v1.value == new, at: run.end }
