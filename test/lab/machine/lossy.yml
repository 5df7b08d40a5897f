# A fault that stays active for longer than any test waits.
name: lossy
lab: ../../../labs/two-nodes/two-nodes.clab.yml
probes: { ping: { icmp: { from: left, to: right, rate: 100/s } } }
ready: { within: 60s, hold: 1s, that: [ping.ok] }
timeline: [{ id: lossy, at: 1s, for: 10m, impair: { link: wire, loss: 30% } }]
recovery: 1s
