name: tables
lab: tables.clab.yml
observe:
  v4: { arp: { address: 10.0.1.1, nodes: [client], mac: 'fw-a:eth1' } }
  v6: { arp: { address: 'FD01:0::1', nodes: [client] } }
  state: { conntrack: { pair: [fw-a, fw-b] } }
  marker: { address: { address: 192.0.2.1, nodes: [client] } }
probes:
  long4: { tcp: { from: client, to: server, session: true, rate: 2/s, timeout: 5s } }
  long6: { tcp: { from: client, to: server, family: ipv6, session: true, rate: 2/s, timeout: 5s } }
  short: { tcp: { from: client, to: server, rate: 1/s } }
ready:
  hold: 1s
  that:
    [
      long4.session == open,
      long6.session == open,
      'v4.owner["client"] == fw-a',
      'v6.owner["client"] == fw-a',
    ]
settled: [marker.holders == 1]
timeline:
  # This marker relates the reference monitors' clock to lab time.
  - {
      id: add-marker,
      at: 100ms,
      act: { as: client, argv: [ip, address, add, 192.0.2.1/32, dev, lo] },
    }
  # The connections last longer than their synchronization takes.
  - { id: server-delay, at: 500ms, for: 24s, impair: { link: 'server:eth1', delay: 50ms } }
  - { id: slow-sync, at: 1s, for: 3s, impair: { link: 'fw-b:eth1', delay: 30ms } }
  - { id: takeover, at: 4500ms, for: 5s, carrier-loss: { link: 'fw-a:eth1' } }
  - id: flaps
    at: 11s
    for: 9s
    flap: { on: 'uniform(800ms, 1500ms)', off: 'uniform(800ms, 1500ms)' }
    carrier-loss: { link: 'fw-a:eth1' }
  - id: spoofing
    at: 11s
    for: 9s
    faults:
      - duplicate-ip: { link: 'client:eth1', toward: client, address: 10.0.1.1, every: 1300ms }
      - duplicate-ip: { link: 'client:eth1', toward: client, address: 'fd01::1', every: 1700ms }
      - mac-flapping: { link: 'fw-b:eth1', toward: outside, of: 'fw-a:eth1', every: 700ms }
  - { id: unplugged, at: 21s, for: 1500ms, carrier-loss: { link: 'client:eth1' } }
  # No probe sends at this time.
  - { id: flushed, at: 24250ms, act: { as: fw-a, argv: [conntrack, -F] } }
  # The reference monitor of fw-b stops with its node.
  - { id: stopped, at: 27s, for: 2s, node-stop: { node: fw-b } }
  # This exceeds the observer's maximum event rate.
  - id: flood
    at: 31s
    act:
      as: outside
      argv:
        [
          sh,
          -c,
          'for i in $$(seq 1300); do for p in 2 3; do echo fdb replace 02:00:00:00:00:99 dev eth$$p master static; done; done | bridge -batch -',
        ]
  # These entries appear without an event.
  - {
      id: suppress-events,
      at: 31s,
      act:
        {
          as: fw-a,
          argv:
            [
              nft,
              'add table inet t; add chain inet t c { type filter hook prerouting priority 0; }; add rule inet t c ct event set destroy',
            ],
        },
    }
recovery: 3s
measure:
  lag: { max: state.lag, during: slow-sync }
expect:
  - { name: no conflict at first, never: v4.conflict or v6.conflict, during: slow-sync }
  - {
      name: spoofing causes a conflict,
      eventually: v4.conflict and v6.conflict,
      of: spoofing.start,
      within: 9s,
    }
  - { name: no takeover yet, always: state.survived == 0, during: slow-sync }
  - {
      name: both sessions survive,
      that: state.survived >= 2 and long4.answered and long6.answered,
      at: takeover.end - 100ms,
    }
  - {
      name: a stopped node has no entries,
      that: 'state.entries["fw-b"] == 0',
      at: stopped.start + 1s,
    }
  - {
      name: entries return after a reboot,
      that: 'state.entries["fw-b"] > 0',
      at: stopped.end + 1500ms,
    }
  - {
      name: the lag stays below 20 ms,
      always: state.lag < 20ms,
      during: slow-sync,
      known: synchronization takes 30 ms,
    }
