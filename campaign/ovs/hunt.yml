name: ovs-mesh
about: RSTP in a mesh whose links lose carrier. Does the mesh stay free of loops, and does the traffic recover?
lab: lab.clab.yml

observe:
  tree: { stp: { bridges: [s1, s2, s3, s4] } }

probes:
  a: { icmp: { from: h1, to: h4, rate: 1/s } }
  b: { icmp: { from: h2, to: h3, rate: 1/s } }
  c: { icmp: { from: h3, to: h4, rate: 1/s } }

ready:
  {
    within: 90s,
    hold: 5s,
    that: [tree.root == s1, tree.changing == 0, tree.forwarding == 12, a.ok, b.ok, c.ok],
  }

timeline:
  - { id: cut, at: 1s, for: 10s, carrier-loss: { link: s1~s3 } }

recovery: 25s

expect:
  # IEEE 802.1D-2004, 17.10 and 17.11: ports forward after a handshake, and a topology change flushes old MAC entries.
  - name: traffic recovers within 10 s
    always: a.ok and b.ok and c.ok
    during: after the last fault + 10s

hunt:
  links: [s1~s2, s1~s3, s2~s3, s2~s4, s3~s4]
  kinds: [carrier-loss, admin-down]
  longest-fault: 30s
  longest-schedule: 3m
