name: ovs-operator
about: An operator changes RSTP settings while links fail. Does the original tree return?
lab: lab.clab.yml

# There are no probes, so a loop costs no CPU time.
observe:
  tree: { stp: { bridges: [s1, s2, s3, s4] } }

# IEEE 802.1D-2004, 17.3: the tree depends only on the priorities, the path costs and the topology.
ready:
  within: 90s
  hold: 5s
  that:
    - tree.root == s1 and tree.changing == 0 and tree.forwarding == 12
    - tree.s2.root-port == to1 and tree.s3.root-port == to1 and tree.s4.root-port == to2

timeline:
  - id: port
    at: 1s
    for: 10s
    exec:
      node: s3
      argv: [sh, -c, ovs-vsctl -t 2 del-port to1]
      undo: [sh, -c, ovs-vsctl -t 2 --may-exist add-port br0 to1]
  - id: port4
    at: 21s
    for: 10s
    exec:
      node: s4
      argv: [sh, -c, ovs-vsctl -t 2 del-port to2]
      undo: [sh, -c, ovs-vsctl -t 2 --may-exist add-port br0 to2]
  - id: priority
    at: 41s
    for: 10s
    exec:
      node: s4
      argv: [sh, -c, ovs-vsctl -t 2 set bridge br0 other_config:rstp-priority=0]
      undo: [sh, -c, ovs-vsctl -t 2 set bridge br0 other_config:rstp-priority=16384]
  - id: cost
    at: 61s
    for: 10s
    exec:
      node: s2
      argv: [sh, -c, ovs-vsctl -t 2 set port to1 other_config:rstp-path-cost=20000]
      undo: [sh, -c, ovs-vsctl -t 2 remove port to1 other_config rstp-path-cost]
  - id: admin
    at: 81s
    for: 10s
    exec:
      node: s2
      argv: [sh, -c, ovs-vsctl -t 2 set port to1 other_config:rstp-admin-port-state=false]
      undo: [sh, -c, ovs-vsctl -t 2 remove port to1 other_config rstp-admin-port-state]
  - id: off
    at: 101s
    for: 10s
    exec:
      node: s2
      argv: [sh, -c, ovs-vsctl -t 2 set bridge br0 rstp_enable=false]
      undo: [sh, -c, ovs-vsctl -t 2 set bridge br0 rstp_enable=true]
  - id: stp
    at: 121s
    for: 10s
    exec:
      node: s3
      argv: [sh, -c, ovs-vsctl -t 2 set bridge br0 other_config:rstp-force-protocol-version=0]
      undo: [sh, -c, ovs-vsctl -t 2 remove bridge br0 other_config rstp-force-protocol-version]

recovery: { until: ready, at-most: 90s }

hunt:
  links: [s1~s2, s1~s3, s2~s3, s2~s4, s3~s4]
  nodes: [s2, s3, s4]
  kinds: [exec, carrier-loss, black-hole, impair]
  longest-fault: 25s
  longest-schedule: 3m
