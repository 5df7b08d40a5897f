name: crashes
lab: crashes.clab.yml
probes:
  # The command starts a pipeline, an orphan and another process group. They create /tmp/late-* if they survive its timeout.
  slow:
    command:
      from: client
      run:
        - sh
        - -c
        - (sh -c 'sleep 3; touch /tmp/late-orphan' &); timeout 9 sh -c 'sleep 3; touch /tmp/late-group' | cat
      timeout: 1500ms
      rate: 0.2/s
timeline:
  - { id: killed, at: 1s, for: 1s, kill: { node: restarted, service: cmd } }
  - { id: stopped, at: 1s, for: 1s, restart: { node: shutdown, service: cmd } }
  - { id: list-tmp, at: 12s, act: { as: client, argv: [ls, /tmp] } }
recovery: 2s
may-exit: [{ node: allowed, program: cmd, code: 5 }]
