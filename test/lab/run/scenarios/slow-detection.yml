name: slow-detection
lab: ../../../../labs/two-nodes/two-nodes.clab.yml
probes:
  ping: { icmp: { from: left, to: right } }
# The hold is shorter than the time that the probe needs to report a lost packet.
ready: { that: [ping.ok], hold: 1s }
timeline:
  - id: outage
    at: 1s
    act:
      as: right
      argv: [sh, -c, 'ip link set eth1 down; (sleep 4; ip link set eth1 up) >/dev/null 2>&1 &']
recovery: { until: ready, at-most: 30s }
measure:
  outage: { time: not ping.answered }
