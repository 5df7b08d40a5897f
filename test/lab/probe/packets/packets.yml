name: packets
lab: packets.clab.yml
groups: { viewers: [a, b] }
probes:
  udp4: { udp: { from: source, to: viewers, address: 239.1.1.1, port: 5000, rate: 10/s } }
  udp6: { udp: { from: source, to: viewers, address: 'ff3e::8000:1', rate: 10/s } }
  icmp4: { icmp: { from: source, to: viewers, address: 232.1.1.2, rate: 10/s } }
  icmp6: { icmp: { from: source, to: viewers, address: 'ff3e::8000:2', rate: 10/s } }
  # These packets cannot arrive. The receivers get those of udp4 on the same port.
  foreign: { udp: { from: left, to: a, address: 239.1.1.1, port: 5000, rate: 2/s } }
  subnet: { udp: { from: left, to: [hop, right], address: 10.5.0.255, rate: 2/s } }
  limited: { icmp: { from: left, to: [hop, right], address: 255.255.255.255, rate: 2/s } }
  link: { icmp: { from: left, to: [hop, right], address: 'ff02::1%eth1', rate: 2/s } }
  vrf: { udp: { from: hop, to: tenant, address: 239.1.1.7, rate: 2/s } }
  vrf6: { udp: { from: hop, to: tenant, address: 'ff05::7', rate: 2/s } }
  vrf-ping: { icmp: { from: hop, to: tenant, address: 239.1.1.8, rate: 2/s } }
  unicast: { udp: { from: left, to: [hop, right], address: 10.6.0.1, rate: 2/s } }
  # The sender is the only member of the group.
  itself: { icmp: { from: left, to: 'ff01::1', rate: 2/s } }

  fits: { icmp: { from: left, to: right, size: 1500B, rate: 2/s } }
  at-sender: { udp: { from: right, to: left, size: 1501B, rate: 2/s } }
  at-router: { icmp: { from: left, to: right, size: 1501B, rate: 2/s } }
  at-router6: { udp: { from: left, to: right, family: ipv6, size: 1501B, rate: 2/s } }
  at-router6-ping: { icmp: { from: left, to: right, family: ipv6, size: 1501B, rate: 2/s } }
  in-request: { icmp: { from: left, to: 10.6.0.3, size: 1400B, rate: 2/s } }
  in-request-list:
    { icmp: { from: left, to: [hop, right], address: 10.6.0.3, size: 1400B, rate: 2/s } }
  in-reply: { icmp: { from: left, to: hop, source: 10.5.0.3, size: 1400B, rate: 2/s } }
  in-reply6: { icmp: { from: left, to: hop, source: 'fd00:5::3', size: 1400B, rate: 2/s } }
  mesh: { matrix: { from: [left, hop, right], size: 9000B } }
  anywhere: { icmp: { from: left, to: right, size: 9000B, fragment: anywhere, rate: 2/s } }
  anywhere6:
    { icmp: { from: left, to: right, family: ipv6, size: 9000B, fragment: anywhere, rate: 2/s } }
  sender: { matrix: { from: [left, right], size: 9000B, fragment: sender } }
ready:
  {
    within: 30s,
    hold: 1s,
    that: [udp4.ok, udp6.ok, icmp4.ok, icmp6.ok, anywhere6.ok, sender.ok, link.hop.ok],
  }
timeline:
  - {
      id: lossy,
      at: 1s,
      for: 4s,
      impair: { link: to-b, toward: b, delay: 20ms, loss: 30%, duplicate: 30% },
    }
  - { id: reboot, at: 6s, for: 1s, node-stop: { node: a } }
  - { id: flap, at: 6s, for: 1s, admin-down: { end: 'b:eth1' } }
  - id: reconfigure
    at: 7100ms
    act:
      as: b
      argv:
        - sh
        - -ec
        - ip address add fd00:3::10/64 dev eth1; ip route replace default via 10.3.0.1; ip route replace default via fd00:3::1
recovery: 8s
measure:
  delay-a: { p50: udp4.a.delay, during: lossy }
  delay-b: { p50: udp4.b.delay, during: lossy }
expect:
  - {
      name: others are unaffected,
      always: udp4.a.ok and udp6.a.ok and icmp4.a.ok and icmp6.a.loss == 0%,
      during: lossy,
    }
  - {
      name: receivers join again,
      back: udp4.ok and udp6.ok and icmp4.ok and icmp6.ok,
      of: reboot.end,
      within: 5s,
    }
  - { name: other packets do not count, never: foreign.answered or itself.answered }
  - { name: broadcasts reach the LAN, always: subnet.hop.ok and limited.hop.ok and link.hop.ok }
  - {
      name: broadcasts stay in the LAN,
      never: subnet.right.ok or limited.right.ok or link.right.ok or subnet.ok,
    }
  - { name: receivers in a VRF get the stream, always: vrf.ok and vrf6.ok and vrf-ping.ok }
  - {
      name: packets that fit arrive,
      always: 'fits.ok and mesh.unreachable == 4 and mesh.reaches["left","hop"]',
    }
  - { name: fragments arrive if allowed, always: anywhere.ok and anywhere6.ok and sender.ok }
  - { name: at-sender, eventually: at-sender.ok, of: lossy.start, within: 10s }
  - { name: at-router, eventually: at-router.ok, of: lossy.start, within: 10s }
  - { name: at-router6, eventually: at-router6.ok, of: lossy.start, within: 10s }
  - { name: at-router6-ping, eventually: at-router6-ping.ok, of: lossy.start, within: 10s }
  - { name: mesh, eventually: mesh.ok, of: lossy.start, within: 10s }
  - { name: in-request, eventually: in-request.answered, of: lossy.start, within: 10s }
  - {
      name: in-request-list,
      eventually: in-request-list.right.answered,
      of: lossy.start,
      within: 10s,
    }
  - { name: in-reply, eventually: in-reply.ok, of: lossy.start, within: 10s }
  - { name: in-reply6, eventually: in-reply6.ok, of: lossy.start, within: 10s }
