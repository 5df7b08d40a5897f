name: power-loss
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes:
  ssh: { tcp: { from: left, to: right, session: true, rate: 0.2/s } }
ready: { that: [ssh.ok] }
timeline:
  # Both outages are much shorter than the interval between two requests.
  - { id: server-off, at: 7s, for: 200ms, node-stop: { node: right } }
  - { id: client-off, at: 32s, for: 200ms, node-stop: { node: left } }
recovery: 40s
measure:
  before: { value: ssh.lost, at: 6s }
  after-server: { value: ssh.lost, at: 30s }
  after-client: { value: ssh.lost, at: run.end }
