name: stale-role
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
observe:
  app:
    values:
      nodes: [left, right]
      poll: 10s
      run: [sh, -c, 'cat /tmp/role || echo follower']
      signals: { role: { states: [leader, follower] } }
timeline:
  # The commands return at once. left leads until 2 s, right until 4.98 s, and then left again.
  - id: left
    at: 0s
    act:
      as: left
      argv:
        - sh
        - -c
        - cd /tmp; echo leader > role; (sleep 2; echo follower > role; sleep 2.98; echo leader > role) >/dev/null 2>&1 &
  - id: right
    at: 0s
    act:
      as: right
      argv:
        - sh
        - -c
        - cd /tmp; (sleep 2; echo leader > role; sleep 2.98; echo follower > role) >/dev/null 2>&1 &
  - { id: fresh, at: 3s, act: { as: { now: app.*.role == leader }, argv: [cat, /tmp/role] } }
  - { id: stale, at: 5s, for: 1s, black-hole: { node: { now: which(app.*.role == leader) } } }
  # right takes over at 7.5 s. The next step starts when this command exits, so there is no time for a poll.
  - { id: wait, at: 7s, act: { as: right, argv: [sh, -c, 'sleep 0.5; echo leader > /tmp/role'] } }
  - { id: sudden, after: wait, for: 1s, black-hole: { node: { now: app.*.role == leader } } }
recovery: 1s
