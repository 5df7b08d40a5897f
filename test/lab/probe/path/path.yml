name: path
about: floods, a hairpin, a tunnel, a loop, a detour and a DNS record that changes
lab: path.clab.yml
probes:
  flow: { path: { from: client, to: site-a, address: 192.0.2.2, rate: 20/s, over: [long] } }
  anycast: { path: { from: client, to: [site-a, site-b], address: 192.0.2.1, rate: 20/s } }
  hairpin: { path: { from: client, to: neighbor, rate: 20/s, over: [trunk] } }
  hairpin6: { path: { from: client, to: neighbor, family: ipv6, rate: 20/s } }
  tunnel: { path: { from: client, to: site-b, address: 10.9.0.2, rate: 20/s } }
  mesh: { matrix: { from: [client, site-a, site-b], rate: 10/s } }
  caching:
    dns:
      &lookup {
        from: client,
        to: neighbor,
        family: ipv6,
        name: www.test,
        type: AAAA,
        clients: 20,
        cache: ttl,
        sites: { b: '2001:DB8:B:0::1' },
      }
  unknown: { dns: { <<: *lookup, name: nothing.test } }
  closed: { dns: { <<: *lookup, port: 54 } }
  silent: { dns: { from: client, to: site-a, name: www.test, timeout: 500ms } }
ready:
  {
    that: [caching.ok, flow.ok, anycast.ok, hairpin.ok, hairpin6.ok, tunnel.ok],
    within: 30s,
    hold: 1s,
  }
timeline:
  - {
      id: duplicates,
      at: 0s,
      for: 2s,
      impair: { link: trunk, duplicate: 50%, delay: 20ms, jitter: 15ms },
    }
  - {
      id: remove-blackhole,
      at: 1s,
      act: { as: site-a, argv: [ip, route, del, blackhole, 10.3.0.2] },
    }
  - {
      id: change-record,
      at: 3s,
      act:
        {
          as: neighbor,
          argv:
            [sh, -c, 'echo 2001:db8:b::1 web.test >/tmp/hosts; kill -HUP $(cat /run/dnsmasq.pid)'],
        },
    }
  - { id: cut, at: 3s, for: 6s, black-hole: { link: short } }
  - {
      id: loop,
      at: 4s,
      act: { as: router, argv: [ip, route, replace, 192.0.2.0/24, via, 10.2.0.2] },
    }
  - { id: detour, at: 6s, act: { as: site-b, argv: [ip, route, add, 192.0.2.2, via, 10.3.0.1] } }
recovery: 2s
expect:
  - { name: the path is known, always: flow.hops >= 3 }
