name: ovs-rstp-alternate-never-agrees-control
about: A link to a root port returns. Does the designated port forward after a handshake, without timers?
lab: ../ovs-rstp-flush-undone/lab.clab.yml
observe:
  tree: { stp: { bridges: [s1, s2, s3] } }
ready: { hold: 3s, that: [tree.root == s1, tree.changing == 0] }
timeline:
  - { id: cut, at: 1s, for: 4s, carrier-loss: { link: s1~s3 } }
recovery: 26s
expect:
  - {
      name: the port forwards within 3 s,
      eventually: 'tree.state["s1","to3"] == forwarding',
      of: cut.end,
      within: 3s,
    }
