name: late-output
lab: late-output.clab.yml
observe:
  out:
    values:
      nodes: [reopened, unfinished, crashed]
      log: {}
      signals: &signals
        errors: { count: ERROR }
        failed: { matches: ERROR }
  slow: { values: { nodes: late, log: {}, poll: 5s, signals: *signals } }
  state: { values: { nodes: late, run: [cat, /run/state], poll: 5s, signals: *signals } }
  link: { values: { nodes: late, log: { file: /run/link }, signals: *signals } }
ready: { hold: 0s, that: [slow.late.responds, state.late.responds] }
recovery: 13s
expect:
  - { name: reopened, always: out.reopened.errors == 0 }
  - { name: unfinished, always: out.unfinished.errors == 0 }
  - { name: crashed, never: out.crashed.failed }
  - { name: always, always: slow.late.errors == 0 }
  - { name: end, that: slow.late.errors == 0, at: run.end }
  - { name: command, always: state.late.errors == 0 }
