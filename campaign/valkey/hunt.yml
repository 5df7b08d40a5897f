name: valkey-sentinel
lab: lab.clab.yml
needs: { memory: 2GiB }
wall-limit: 4m
observe:
  app:
    values:
      nodes: client
      log: {}
      signals:
        converged: { match: 'converged: (yes|no)', type: boolean, missing: false }
        differences: { count: 'different data', better: lower }
ready: { within: 90s, hold: 14s, that: [app.client.converged] }
recovery: { until: ready, at-most: 150s }
expect:
  - { name: replicas equal their primary, always: app.client.differences == 0 }
hunt:
  nodes: role=server
  kinds: [node-stop, kill, restart, black-hole, partition, pause]
  longest-fault: 30s
  longest-schedule: 150s
