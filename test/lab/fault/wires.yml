# Link faults, measured by fping, ping, iperf3, tcpdump, ip, bridge and nstat in the nodes.
name: wires
lab: { file: switched/switched.clab.yml }

observe:
  gw: { vrrp: { group: 51 } }
probes:
  ping: { icmp: { from: h1, to: h2, rate: 2/s } }

ready: { within: 60s, hold: 5s, that: [ping.ok, gw.master == r1] }

timeline:
  # The faults should drop fping's packets, not an ARP refresh that happens to be due at that time.
  - id: h1-static-arp
    at: 1s
    act: { as: h1, argv: [ip, neighbor, change, 10.0.0.12, dev, eth1, nud, permanent] }
  - id: h2-static-arp
    at: 1s
    act: { as: h2, argv: [ip, neighbor, change, 10.0.0.11, dev, eth1, nud, permanent] }

  # Impairments of the link between h1 and its switch, in both directions or in one.
  - { id: delay, at: 2s, for: 2s, impair: { link: to-h1, delay: 20ms } }
  - id: delay-fping
    at: 2500ms
    act: { as: h1, argv: [fping, -q, -c, '50', -i, '1', -p, '20', -t, '500', 10.0.0.12] }
  - id: jitter
    at: 5s
    for: 9s
    impair: { link: to-h1, toward: h1, delay: 30ms, jitter: 5ms, distribution: normal }
  - id: jitter-ping
    at: 5500ms
    act: { as: h1, argv: [ping, -q, -c, '360', -i, '0.02', 10.0.0.12] }
  - { id: loss, at: 15s, for: 6s, impair: { link: to-h1, toward: sw-a, loss: 30% } }
  - id: loss-fping
    at: 15500ms
    act: { as: h1, argv: [fping, -q, -c, '1000', -i, '1', -p, '5', -t, '100', 10.0.0.12] }
  - { id: duplicate, at: 22s, for: 4s, impair: { link: to-h1, toward: sw-a, duplicate: 20% } }
  - id: duplicate-ping
    at: 22500ms
    act: { as: h1, argv: [ping, -q, -c, '150', -i, '0.02', 10.0.0.12] }
  - { id: corrupt, at: 27s, for: 4s, impair: { link: to-h1, toward: sw-a, corrupt: 20% } }
  - id: corrupt-fping
    at: 27500ms
    act: { as: h1, argv: [fping, -q, -c, '300', -i, '1', -p, '10', -t, '100', 10.0.0.12] }
  - { id: corrupt-nstat, at: 32s, act: { as: h2, argv: [nstat, -asz, IcmpInCsumErrors] } }
  - id: reorder
    at: 33s
    for: 4s
    # Datagrams are 10 ms apart, so one that is not delayed overtakes the previous delayed one.
    impair: { link: to-h1, toward: sw-a, delay: 15ms, reorder: 25% }
  - id: reorder-iperf3
    at: 33500ms
    act:
      as: h1
      argv: [iperf3, -u, -b, 80k, -l, '100', -t, '2', -c, 10.0.0.12, --get-server-output]
  - {
      id: rate-limit,
      at: 38s,
      for: 6s,
      impair: { link: to-h1, toward: sw-a, rate: 1mbit, limit: 20 },
    }
  - id: rate-limit-iperf3
    at: 38500ms
    act: { as: h1, argv: [iperf3, -u, -b, 2M, -l, '958', -t, '3', -c, 10.0.0.12] }
  - id: rate-limit-fping
    at: 39500ms
    act: { as: h1, argv: [fping, -q, -c, '40', -i, '1', -p, '23', -t, '500', 10.0.0.12] }
  - { id: slot, at: 45s, for: 5s, impair: { link: to-h1, toward: sw-a, slot: 50ms } }
  - id: slot-fping
    at: 45500ms
    act: { as: h1, argv: [fping, -q, -c, '150', -i, '1', -p, '13', -t, '500', 10.0.0.12] }

  # TCP over a link that loses one segment in fifty.
  - { id: tcp-loss, at: 51s, for: 12s, impair: { link: to-h1, toward: sw-a, loss: 2% } }
  - id: tcp-before
    at: 51200ms
    act: { as: h1, argv: [nstat, -asz, TcpRetransSegs, IpOutDiscards] }
  - id: tcp-oversized
    at: 51200ms
    act:
      as: h1
      argv: [timeout, -s, INT, '11', tcpdump, --immediate-mode, -ni, eth1, greater, '1515']
      rc: 124
  - id: tcp-iperf3
    at: 51500ms
    act: { as: h1, argv: [iperf3, -b, 4M, -t, '10', -c, 10.0.0.12] }
  - { id: tcp-ss, at: 60s, act: { as: h1, argv: [ss, -tinH, dst, 10.0.0.12] } }
  - id: tcp-after
    at: 62900ms
    act: { as: h1, argv: [nstat, -asz, TcpRetransSegs, IpOutDiscards] }

  # Large packets dropped, black hole, carrier loss and admin down.
  - { id: mtu, at: 64s, for: 2s, drop: { link: to-h1, larger-than: 1000B } }
  - id: mtu-small
    at: 64500ms
    act: { as: h1, argv: [fping, -q, -c, '5', -p, '50', 10.0.0.12] }
  - id: mtu-large
    at: 64500ms
    act: { as: h1, argv: [fping, -q, -c, '5', -p, '50', -b, '1200', 10.0.0.12], rc: 1 }
  - { id: black-hole, at: 67s, for: 3s, black-hole: { link: to-h1 } }
  - id: black-hole-fping
    at: 67500ms
    act: { as: h1, argv: [fping, -q, -c, '10', -p, '50', 10.0.0.12], rc: 1 }
  - { id: black-hole-h1, at: 68500ms, act: { as: h1, argv: [ip, -br, link, show, eth1] } }
  - { id: black-hole-sw-a, at: 68500ms, act: { as: sw-a, argv: [ip, -br, link, show, eth3] } }
  - { id: carrier-loss, at: 71s, for: 2s, carrier-loss: { link: to-h1 } }
  - { id: carrier-down-h1, at: 72500ms, act: { as: h1, argv: [ip, -br, link, show, eth1] } }
  - { id: carrier-down-sw-a, at: 72500ms, act: { as: sw-a, argv: [ip, -br, link, show, eth3] } }
  - { id: carrier-up-h1, at: 75s, act: { as: h1, argv: [ip, -br, link, show, eth1] } }
  - { id: admin-down, at: 79s, for: 2s, admin-down: { end: 'h1:eth1' } }
  - { id: admin-down-h1, at: 80500ms, act: { as: h1, argv: [ip, -br, link, show, eth1] } }
  - { id: admin-down-sw-a, at: 80500ms, act: { as: sw-a, argv: [ip, -br, link, show, eth3] } }
  - { id: admin-up-h1, at: 83s, act: { as: h1, argv: [ip, -br, address, show, eth1] } }

  # A partition behind switches that are on neither side.
  - { id: partition, at: 89s, for: 2s, partition: { groups: [[h1, r1], [h2, r2]] } }
  - id: partition-h1
    at: 89500ms
    act: { as: h1, argv: [fping, -q, -c, '5', -p, '50', 10.0.0.1, 10.0.0.2, 10.0.0.12], rc: 1 }
  - id: partition-h2
    at: 89500ms
    act: { as: h2, argv: [fping, -q, -c, '5', -p, '50', 10.0.0.1, 10.0.0.2, 10.0.0.11], rc: 1 }

  # Crafted frames that appear to come from h1.
  - id: broadcast-storm
    at: 93s
    for: 1s
    storm: { end: 'h1:eth1', direction: out, of: broadcast, rate: 500/s }
  - id: broadcast-storm-tcpdump
    at: 92500ms
    act:
      as: h2
      argv:
        - sh
        - -c
        - timeout -s INT 2 tcpdump --immediate-mode -ni eth1 ether src 02:ca:05:00:00:01 and ether broadcast >/dev/null
      rc: 124
  - {
      id: arp-storm,
      at: 96s,
      for: 1s,
      storm: { end: 'h1:eth1', direction: out, of: arp, rate: 500/s },
    }
  - id: arp-storm-tcpdump
    at: 95500ms
    act:
      as: h2
      argv:
        - sh
        - -c
        - timeout -s INT 2 tcpdump --immediate-mode -ni eth1 ether src 02:ca:05:00:00:01 and 'arp[6:2] = 1' >/dev/null
      rc: 124
  - id: unicast-storm
    at: 99s
    for: 1s
    storm: { end: 'h1:eth1', direction: out, of: unknown-unicast, rate: 500/s, size: 1000B }
  - id: unicast-storm-tcpdump
    at: 98500ms
    act:
      as: h2
      argv:
        - sh
        - -c
        - timeout -s INT 2 tcpdump --immediate-mode -ni eth1 ether dst 02:ca:05:ff:ff:ff and 'len == 1000' >/dev/null
      rc: 124
  - id: root-before
    at: 101s
    act: { as: h2, argv: [timeout, '3', tcpdump, -nvi, eth1, -c, '1', stp] }
  - id: superior-bpdu
    at: 102s
    for: 3s
    superior-bpdu:
      { end: 'h1:eth1', direction: out, hello: 1s, max-age: 6s, forward-delay: 4s, priority: 0 }
  - id: superior-bpdu-tcpdump
    at: 104500ms
    act: { as: h2, argv: [timeout, '3', tcpdump, -nvi, eth1, -c, '1', stp] }
  - id: root-after
    at: 113s
    act: { as: h2, argv: [timeout, '3', tcpdump, -nvi, eth1, -c, '1', stp] }
  - { id: topology-change-before, at: 139s, act: { as: sw-a, argv: [ip, -d, -j, link, show, br0] } }
  - id: topology-change
    at: 140s
    for: 2s
    topology-change: { end: 'h1:eth1', direction: out, every: 500ms }
  - {
      id: topology-change-during,
      at: 141500ms,
      act: { as: sw-a, argv: [ip, -d, -j, link, show, br0] },
    }
  # New connections are rejected, then silently dropped, while an existing connection continues.
  - id: existing-iperf3
    at: 143s
    act: { as: h1, argv: [iperf3, -b, 1M, -t, '5', -c, 10.0.0.12] }
  - id: refused
    at: 144s
    for: 2s
    refuse: { link: to-h1, connections: new }
  - id: refused-bash
    at: 145s
    act: { as: h1, argv: [bash, -c, 'echo >/dev/tcp/10.0.0.12/5201'], rc: 1 }
  - id: drop-new-connections
    at: 146s
    for: 1500ms
    drop: { link: to-h1, connections: new }
  - id: new-connection-bash
    at: 146200ms
    act: { as: h1, argv: [timeout, '1', bash, -c, 'echo >/dev/tcp/10.0.0.12/5201'], rc: 124 }
  - { id: topology-change-after, at: 154s, act: { as: sw-a, argv: [ip, -d, -j, link, show, br0] } }
  - id: rogue
    at: 155s
    for: 4s
    rogue-vrrp:
      end: 'h1:eth1'
      direction: out
      version: 3
      group: 51
      source: 10.0.0.9
      addresses: 10.0.0.254
  - { id: rogue-r1, at: 158s, act: { as: r1, argv: [ip, -br, address, show, eth1] } }
  - { id: rogue-r2, at: 158s, act: { as: r2, argv: [ip, -br, address, show, eth1] } }
  - id: rogue-fping
    at: 158s
    act: { as: h2, argv: [fping, -q, -c, '5', -p, '50', 10.0.0.254], rc: 1 }
  - { id: rogue-after, at: 165s, act: { as: r1, argv: [ip, -br, address, show, eth1] } }
  - { id: resolve-h2, at: 166s, act: { as: r1, argv: [fping, -q, -c, '1', 10.0.0.12] } }
  - id: duplicate-ip
    at: 167s
    for: 2s
    duplicate-ip: { end: 'h1:eth1', direction: out, address: 10.0.0.12, every: 500ms }
  - { id: duplicate-ip-r1, at: 168s, act: { as: r1, argv: [ip, neighbor, show, 10.0.0.12] } }
  - id: duplicate-ip-fping
    at: 168s
    act: { as: r1, argv: [fping, -q, -c, '5', -p, '50', 10.0.0.12], rc: 1 }
  - id: duplicate-ip-after
    at: 170s
    act: { as: r1, argv: [sh, -c, 'ip neighbor flush to 10.0.0.12; fping -q -c 1 10.0.0.12'] }
  - { id: fdb-before, at: 171s, act: { as: sw-a, argv: [bridge, fdb, show, br, br0, dynamic] } }
  - id: mac-flapping
    at: 172s
    for: 2s
    mac-flapping: { end: 'h1:eth1', direction: out, of: 'h2:eth1', every: 50ms }
  - {
      id: mac-flapping-sw-a,
      at: 173s,
      act: { as: sw-a, argv: [bridge, fdb, show, br, br0, dynamic] },
    }
  - id: mac-flapping-fping
    at: 173s
    act: { as: r1, argv: [fping, -q, -c, '10', -p, '60', 10.0.0.12], rc: 1 }
  # The switches send h2's traffic to h1's port until h2 sends a frame.
  - { id: relearn-h2, at: 175s, act: { as: h2, argv: [fping, -q, -c, '1', 10.0.0.11] } }

  # An extra cable, which spanning tree blocks. Then a port that receives no BPDUs, which creates a loop.
  - { id: ports-before, at: 176s, act: { as: sw-b, argv: [bridge, link, show] } }
  - { id: extra-cable, at: 177s, for: 4s, loop: { join: ['sw-a:eth3', 'sw-b:eth3'] } }
  - { id: extra-cable-ports, at: 180s, act: { as: sw-b, argv: [bridge, link, show] } }
  - { id: no-bpdus, at: 195s, for: 14s, loop: { deaf: 'sw-b:eth2' } }
  - { id: no-bpdus-ports, at: 208s, act: { as: sw-b, argv: [bridge, link, show] } }
  - id: no-bpdus-tcpdump
    at: 208s
    act:
      as: h2
      argv:
        - sh
        - -c
        - timeout -s INT 0.5 tcpdump --immediate-mode -ni eth1 ether multicast >/dev/null
      rc: 124

recovery: 1s
