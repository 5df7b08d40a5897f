name: valkey-sentinel-same-epoch-control
about: The same steps, but the first failover has ended before the failback. Do all Sentinels name v1 afterwards?
lab: lab.clab.yml
observe:
  view:
    values:
      nodes: [s1, s2, s3]
      run: [valkey-cli, -p, '26379', sentinel, primary, lab]
      poll: 2s
      signals:
        original: { matches: 'ip\s+10\.0\.0\.1\s' }
        epoch: { match: 'config-epoch\s+(\d+)', type: number }
        complete: { matches: 'num-slaves\s+2\s+num-other-sentinels\s+2' }
ready: { within: 60s, hold: 2s, that: ['all(view.*.complete)'] }
timeline:
  - { id: crash, at: 1s, for: 50s, kill: { node: v3, service: cmd } }
  - id: failover
    at: 2s
    act: { as: s1, argv: [valkey-cli, -e, -p, '26379', sentinel, failover, lab, coordinated] }
  - id: failback
    at: 36s
    act: { as: s2, argv: [valkey-cli, -e, -p, '26379', sentinel, failover, lab, coordinated] }
recovery: 30s
settled: ['all(view.*.epoch == 2)', 'all(view.*.original)']
