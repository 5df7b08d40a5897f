name: dns-failover
about: >
  A site drops off the network, and a DNS server that checks its health answers with the other one. How long until clients
  have moved: those that honour the TTL, those that pin an address, and those that resolve once?
tags: [dns]

lab:
  file: ../labs/dns-sites/dns-sites.clab.yml
  env: { TTL: $ttl }

params:
  ttl: { default: 30, about: 'of the record, in seconds' }
  pin: { default: 10m, about: 'how long clients that pin keep an address' }
  at: { default: 5s, about: 'when site a goes; its health is checked every 5 s' }
  outage: { default: 11m, about: 'how long site a is away' }

probes:
  uncached:
    dns: &lookup
      from: users
      to: ns
      name: www.example.com
      sites: { a: 10.1.0.10, b: 10.2.0.10 }
  honouring: { dns: { <<: *lookup, clients: 100, cache: ttl } }
  pinning: { dns: { <<: *lookup, clients: 100, cache: $pin } }
  once: { dns: { <<: *lookup, clients: 100, cache: forever } }

ready:
  within: 60s
  that: ['uncached.share["a"] == 100%', honouring.ok, pinning.ok, once.ok]

timeline:
  - { id: away, at: $at, for: $outage, black-hole: { link: uplink-a } }

recovery: { until: ready, at-most: 60s }

measure:
  detected: { time: 'uncached.share["b"] < 100%', during: away }
  honouring-50: { time: honouring.moved < 50%, during: away }
  honouring-90: { time: honouring.moved < 90%, during: away }
  honouring-99: { time: honouring.moved < 99%, during: away }
  honouring-100: { time: honouring.moved < 100%, during: away }
  pinning-50: { time: pinning.moved < 50%, during: away }
  pinning-90: { time: pinning.moved < 90%, during: away }
  pinning-99: { time: pinning.moved < 99%, during: away }
  pinning-100: { time: pinning.moved < 100%, during: away }
  once-moved: { max: once.moved, during: away, better: higher }

answer: >-
  The answer changed after {detected}. The dead site still had clients that honour the TTL for {honouring-100}, and clients that
  pin for {pinning-100}; of those that resolve once {once-moved} moved

expect:
  - name: the server answers with the other site
    eventually: uncached.share["b"] == 100%
    of: away.start
    within: 25s
  - name: clients that honour the TTL move
    that: honouring.share["b"] == 100%
    at: away.end
  - name: clients that resolve once move
    that: once.share["b"] == 100%
    at: away.end
    known: 'they never ask again'
