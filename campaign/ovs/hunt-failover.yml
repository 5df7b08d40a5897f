name: ovs-failover
about: Up to two links of the mesh lose carrier. Does the traffic recover while the bridges are still connected?
lab: lab.clab.yml

observe:
  links:
    link:
      derived:
        connected: (links.up["s1~s2"] or links.up["s1~s3"]) and (links.up["s2~s4"] or links.up["s3~s4"])

# h1 and h2 only answer, so their own traffic does not repair a wrong MAC entry.
probes:
  a: { icmp: { from: h4, to: h2, rate: 5/s } }
  b: { icmp: { from: h3, to: h1, rate: 5/s } }

ready: { within: 90s, hold: 8s, that: [a.ok, b.ok] }

recovery: 20s

expect:
  # IEEE 802.1D-2004, 17.10 and 17.11: ports forward after a handshake, and a topology change flushes old MAC entries.
  - name: traffic recovers within 10 s
    always: (a.ok and b.ok) or not links.connected
    budget: { longest: 10s }

hunt:
  links: [s1~s2, s1~s3, s2~s3, s2~s4, s3~s4]
  kinds: [carrier-loss]
  at-once: 2
  longest-fault: 40s
  longest-schedule: 4m
