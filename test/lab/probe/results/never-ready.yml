name: never-ready
lab: results.clab.yml
probes:
  health: { command: { from: client, run: [sh, -c, 'echo no quorum >&2; exit 3'] } }
ready: { within: 3s, hold: 1s, that: [health.ok] }
timeline:
  - { id: black-hole, at: 1s, for: 1s, black-hole: { link: client~server } }
recovery: 1s
