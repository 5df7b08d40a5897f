name: ovs-rstp-wrong-mac-move-control
about: In the same ring, the root port of s4 itself fails. Does h4 still reach h2?
lab: ../../ovs/lab.clab.yml
probes:
  ping: { icmp: { from: h4, to: h2, rate: 2/s } }
ready: { hold: 5s, that: [ping.ok] }
timeline:
  # Static ARP entries keep the hosts from repairing the MAC tables.
  - {
      id: arp2,
      at: 100ms,
      act: { as: h2, argv: [ip, neighbor, change, 10.0.0.4, dev, eth1, nud, permanent] },
    }
  - {
      id: arp4,
      at: 500ms,
      act: { as: h4, argv: [ip, neighbor, change, 10.0.0.2, dev, eth1, nud, permanent] },
    }
  # Without its diagonal, the lab is a ring.
  - { id: ring, at: 1s, for: 32s, carrier-loss: { link: s2~s3 } }
  # h2 is silent around the cut. Otherwise the revalidator can learn its address again from recent flow statistics.
  - { id: silent, at: 6s, for: 3s, black-hole: { link: h2~s2 } }
  - { id: cut, at: 8s, for: 24s, carrier-loss: { link: s2~s4 } }
  - {
      id: macs,
      at: 20s,
      act:
        {
          as: s4,
          argv: [sh, -c, 'ovs-appctl fdb/show br0; ovs-appctl rstp/show; ovs-appctl dpif/show'],
        },
    }
recovery: 8s
expect:
  - {
      name: traffic recovers within 10 s,
      always: ping.ok,
      during: cut.start + 10s .. cut.start + 22s,
    }
