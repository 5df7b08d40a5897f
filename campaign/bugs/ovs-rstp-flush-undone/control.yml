name: ovs-rstp-flush-undone-control
about: The same failures, but h2 pings h3. Does the ping recover?
lab: lab.clab.yml
probes:
  ping: { icmp: { from: h2, to: h3, rate: 20/s } }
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
