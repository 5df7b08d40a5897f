name: cold-or-live-migration
about: >
  Two copies of one web application move to another site at the same time. One is stopped, started with a new address and
  announced in DNS. The other moves live over a stretched LAN and keeps its address. How long do requests fail for callers that
  honor the TTL, pin an address for a fixed time, or resolve the name only once?
tags: [dns]

lab:
  file: ../labs/two-migrations/two-migrations.clab.yml
  env: { TTL: $ttl in s, PIN: $pin in s, DCI_DELAY: '${distance}' }

params:
  ttl:
    default: 30s
    min: 1s
    max: 10m
    multiple-of: 1s
    about: 'TTL of the DNS records'
  pin:
    default: 2m
    min: 1s
    max: 10m
    multiple-of: 1s
    about: 'how long a pinning caller keeps an address'
  restart:
    default: 20s
    min: 1s
    max: 10m
    about: 'cold migration: time from the stop at site A to the start at site B'
  downtime:
    default: 300ms
    min: 1ms
    max: 10s
    about: 'live migration: how long the server is cut off'
  distance: { default: 10ms, min: 1ms, max: 100ms, about: 'one-way delay between the sites' }

probes:
  cold-${caller}:
    each: { caller: &callers [ttl, pin, once] }
    http: &call
      from: callers
      to: 127.0.0.1
      port: 8080
      path: /cold/${caller}
      expect: served by
      rate: 1/s
      timeout: 5s
  # The live copy gets only the least flexible caller. At this rate, a request always falls into the default downtime.
  live-once: { http: { <<: *call, path: /live/once, rate: 4/s } }

ready:
  hold: 2s
  that: [cold-ttl.ok, cold-pin.ok, cold-once.ok, live-once.ok]

timeline:
  # The random start gives the cached addresses a different age with each seed. The step outlasts all caches that expire.
  - id: cold
    at: uniform(5s, 5s + $pin)
    for: $restart + $ttl + $pin + 20s
    node-stop: { node: cold-a }
  - { id: not-started, at: 0s, until: cold.start + $restart, node-stop: { node: cold-b } }
  - id: new-record
    after: not-started + 1s
    act: { as: ns, argv: [sh, /set-record.sh, cold.example.com, 10.2.0.20] }
  - id: live
    at: cold.start
    until: cold.end
    move: { node: live, to: sw-b, downtime: $downtime }

recovery: { until: ready, at-most: 30s }

measure:
  cold-${caller}-outage:
    each: { caller: *callers }
    time: not cold-${caller}.answered
    during: &moved cold.start .. cold.end - 5s
  live-outage: { time: not live-once.answered, during: *moved }
  cold-${caller}-errors:
    each: { caller: *callers }
    count: cold-${caller}.failed
    during: *moved
  live-errors: { count: live-once.failed, during: *moved }
  live-slowest: { max: live-once.latency, during: *moved }
  cold-before: { p50: cold-ttl.latency, during: &before run.start .. cold.start }
  live-before: { p50: live-once.latency, during: *before }
  cold-after: { p50: cold-ttl.latency, during: &after cold.end - 10s .. cold.end - 5s }
  live-after: { p50: live-once.latency, during: *after }
  cold-once-still-failing: { p50: cold-once.loss, during: *after }

answer:
  - when: cold-once-still-failing > 0%
    say: >-
      After the cold migration, requests failed for {cold-ttl-outage} if the caller honors the TTL, for {cold-pin-outage} if it pins
      the address, and until the end if it resolves only once. The live migration failed {live-errors} requests, and a request
      then took {live-after}
  - >-
    Requests to the cold copy failed for {cold-ttl-outage} (TTL), {cold-pin-outage} (pinned) and {cold-once-outage} (resolved once).
    The outage of the live copy was {live-outage}

expect:
  - name: no request fails during the live migration
    always: live-once.problem == none
    during: *moved
  - name: a caller that honors the TTL recovers within one TTL of the DNS change
    always: cold-ttl.answered
    during: cold.start + $restart + $ttl + 5s .. cold.end - 5s
  - name: a caller that pins the address recovers within one TTL and one pin time
    always: cold-pin.answered
    during: *after
  - name: a caller that resolves only once finds the new address
    always: cold-once.answered
    during: *after
    known: this caller never repeats the DNS lookup
