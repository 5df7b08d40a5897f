# Every observer has a problem that the only check does not see.
name: bad-input
lab: values.clab.yml
observe:
  garbage:
    values: { nodes: a, http: { port: 8080 }, signals: { role: { pointer: /role, type: text } } }
  endless:
    values:
      {
        nodes: a,
        http: { port: 8080, path: /endless },
        poll: 2s,
        signals: { size: { type: count } },
      }
  chatty:
    values: { nodes: a, run: ['yes'], poll: 2s, signals: { size: { type: count } } }
  flood:
    values:
      {
        nodes: a,
        tcp: { port: 8080, send: "GET /endless HTTP/1.0\r\n\r\n" },
        poll: 2s,
        signals: { size: { type: count } },
      }
  echo:
    values:
      nodes: a
      http: { port: 8080, path: /echo, headers: { Authorization: Bearer s3cr3t-t0ken } }
      signals: { role: { pointer: /role, type: text } }
  unwritten:
    values: { nodes: a, log: { file: /run/no.log }, signals: { errors: { count: ERROR } } }
  hanging:
    values: { nodes: a, http: { port: 8080, path: /hang }, signals: { size: { type: count } } }
  sleeping:
    values: { nodes: a, run: [sleep, '3600'], signals: { size: { type: count } } }
  held:
    values: { nodes: a, run: [sh, -c, 'sleep 9 & echo 1'], signals: { size: { type: count } } }
  absent:
    values: { nodes: a, run: [/no-such-program], signals: { size: { type: count } } }
  dying:
    values: { nodes: a, run: [sh, -c, 'echo oops >&2; exit 1'], signals: { size: { type: count } } }
  exponential:
    values:
      { nodes: a, http: { port: 8080 }, signals: { word: { match: '^((?:a+)+)$', type: text } } }
  denied:
    values:
      nodes: a
      http: { port: 8080, path: /status, headers: { Authorization: Bearer wrong } }
      down: [401]
      signals: { role: { pointer: /role, type: text } }
ready: { hold: 1s, that: [exponential.a.responds] }
timeline:
  - { id: wait, at: 1s, act: { as: b, argv: ['true'] } }
recovery: 1s
expect:
  - { name: a node that is down is skipped, never: denied.a.responds }
