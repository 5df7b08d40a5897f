name: ospf6
lab: ospf6.clab.yml
observe: { core: { ospf: { version: 3 } } }
probes:
  ping: { icmp: { from: r1, to: r2, source: '2001:db8::1', rate: 20/s } }
  flow: { udp: { from: r1, to: r2, family: ipv6, rate: 20/s } }
ready: { within: 120s, hold: 2s, that: [core.neighbors == 1, core.full, ping.ok, flow.ok] }
timeline: [{ id: no-ospf, at: 1s, for: 8s, drop: { link: 'r1~r2', protocol: ospf } }]
recovery: { until: ready, at-most: 60s }
expect:
  - { name: the adjacency ends, eventually: core.neighbors == 0, of: no-ospf.start, within: 6s }
  - {
      name: the adjacency is Full again,
      that: 'core.state["r1","r2"] == "full"',
      at: no-ospf.end + 15s,
    }
measure: { outage: { time: not ping.answered } }
