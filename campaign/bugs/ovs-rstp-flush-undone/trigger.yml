name: ovs-rstp-flush-undone
about: h3 pings h2, and the link s1~s2 on that path fails several times. Does the ping recover over the link s2~s3 each time?
lab: lab.clab.yml
probes:
  ping: { icmp: { from: h3, to: h2, rate: 20/s } }
ready: { hold: 25s, that: [ping.ok] }
timeline:
  # Static ARP entries keep the hosts from repairing the MAC tables.
  - {
      id: arp2,
      at: 100ms,
      act: { as: h2, argv: [ip, neighbor, change, 10.0.0.3, dev, eth1, nud, permanent] },
    }
  - {
      id: arp3,
      at: 500ms,
      act: { as: h3, argv: [ip, neighbor, change, 10.0.0.2, dev, eth1, nud, permanent] },
    }
  - { id: cut, at: 2s, for: 6s, times: 4, every: 15100ms, carrier-loss: { link: s1~s2 } }
recovery: 6s
expect:
  - { name: traffic recovers within 4 s, back: ping.ok, of: cut.start, within: 4s }
