name: vpn-client-strategies
about: >
  A web front end reaches its back end through an OpenVPN tunnel, and the tunnel's Internet path flaps. Which strategy hides the
  errors from users: short connections, retries, heartbeats, a cache, or a TCP tunnel?
tags: [vpn]

lab:
  file: ../labs/vpn-sites/vpn-clients.clab.yml
  env: { DEADLINE: $deadline in s, CACHE_TTL: $ttl in s }

params:
  down:
    default: 10s
    min: 200ms
    about: 'mean length of a flap; each flap is up to 50% shorter or longer'
  up: { default: 15s, min: 1s, about: 'mean time between two flaps; it varies in the same way' }
  loss: { default: 100%, min: 1%, max: 100%, about: 'packet loss in each direction during a flap' }
  duration: { default: 60s, min: 10s, about: 'how long the path keeps flapping' }
  deadline: { default: 2s, min: 1s, max: 30s, about: 'how long a user waits for an answer' }
  ttl:
    default: 30s
    min: 2s
    max: 1h
    multiple-of: 1s
    about: 'lifetime of an entry for the cache strategy'

# One probe for each tunnel and strategy. labs/vpn-sites/app/front-end.py describes the strategies.
probes:
  udp-plain:
    http: &user
      from: users
      to: front-end
      address: 10.1.0.10
      path: /udp/plain
      rate: 1/s
      timeout: $deadline
  udp-short: { http: { <<: *user, path: /udp/short } }
  udp-retry: { http: { <<: *user, path: /udp/retry } }
  udp-heartbeat: { http: { <<: *user, path: /udp/heartbeat } }
  udp-cache: { http: { <<: *user, path: /udp/cache } }
  udp-fallback: { http: { <<: *user, path: /udp/fallback } }
  tcp-plain: { http: { <<: *user, path: /tcp/plain } }
  tcp-short: { http: { <<: *user, path: /tcp/short } }
  tcp-retry: { http: { <<: *user, path: /tcp/retry } }
  tcp-heartbeat: { http: { <<: *user, path: /tcp/heartbeat } }
  tcp-cache: { http: { <<: *user, path: /tcp/cache } }
  tcp-fallback: { http: { <<: *user, path: /tcp/fallback } }
  # The Internet path itself, outside the tunnels.
  path: { icmp: { from: front-end, to: 198.51.100.1, rate: 2/s } }

observe:
  oldest:
    values:
      nodes: [front-end]
      http: { port: 80, path: /oldest }
      poll: 5s
      signals:
        udp-cache: { pointer: /udp/cache, type: duration, unit: s, better: lower }
        udp-fallback: { pointer: /udp/fallback, type: duration, unit: s, better: lower }
        tcp-cache: { pointer: /tcp/cache, type: duration, unit: s, better: lower }
        tcp-fallback: { pointer: /tcp/fallback, type: duration, unit: s, better: lower }

ready:
  within: 60s
  hold: 3s
  that:
    - path.ok
    - udp-plain.ok and udp-short.ok and udp-retry.ok and udp-heartbeat.ok and udp-cache.ok and udp-fallback.ok
    - tcp-plain.ok and tcp-short.ok and tcp-retry.ok and tcp-heartbeat.ok and tcp-cache.ok and tcp-fallback.ok

timeline:
  - id: flaps
    at: uniform(2s, 3s)
    for: $duration
    flap:
      on: uniform($down * 0.5, $down * 1.5)
      off: uniform($up * 0.5, $up * 1.5)
    impair: { link: internet, loss: $loss }

recovery: { until: ready, hold: 5s, at-most: 3m }

measure:
  path-down: { time: not path.answered }
  # Each probe sends one request per second, so one second is one failed request.
  udp-plain-errors: { time: not udp-plain.answered }
  udp-short-errors: { time: not udp-short.answered }
  udp-retry-errors: { time: not udp-retry.answered }
  udp-heartbeat-errors: { time: not udp-heartbeat.answered }
  udp-cache-errors: { time: not udp-cache.answered }
  udp-fallback-errors: { time: not udp-fallback.answered }
  tcp-plain-errors: { time: not tcp-plain.answered }
  tcp-short-errors: { time: not tcp-short.answered }
  tcp-retry-errors: { time: not tcp-retry.answered }
  tcp-heartbeat-errors: { time: not tcp-heartbeat.answered }
  tcp-cache-errors: { time: not tcp-cache.answered }
  tcp-fallback-errors: { time: not tcp-fallback.answered }
  # Latency of the successful requests.
  udp-plain-p99: { p99: udp-plain.latency }
  udp-short-p99: { p99: udp-short.latency }
  udp-retry-p99: { p99: udp-retry.latency }
  udp-heartbeat-p99: { p99: udp-heartbeat.latency }
  udp-cache-p99: { p99: udp-cache.latency }
  udp-fallback-p99: { p99: udp-fallback.latency }
  tcp-plain-p99: { p99: tcp-plain.latency }
  tcp-short-p99: { p99: tcp-short.latency }
  tcp-retry-p99: { p99: tcp-retry.latency }
  tcp-heartbeat-p99: { p99: tcp-heartbeat.latency }
  tcp-cache-p99: { p99: tcp-cache.latency }
  tcp-fallback-p99: { p99: tcp-fallback.latency }
  udp-plain-p50: { p50: udp-plain.latency }
  udp-short-p50: { p50: udp-short.latency }
  udp-retry-p50: { p50: udp-retry.latency }
  udp-heartbeat-p50: { p50: udp-heartbeat.latency }
  udp-cache-p50: { p50: udp-cache.latency }
  udp-fallback-p50: { p50: udp-fallback.latency }
  tcp-plain-p50: { p50: tcp-plain.latency }
  tcp-short-p50: { p50: tcp-short.latency }
  tcp-retry-p50: { p50: tcp-retry.latency }
  tcp-heartbeat-p50: { p50: tcp-heartbeat.latency }
  tcp-cache-p50: { p50: tcp-cache.latency }
  tcp-fallback-p50: { p50: tcp-fallback.latency }
  # Age of the oldest answer that a user received.
  udp-cache-age: { value: oldest.front-end.udp-cache, at: run.end }
  udp-fallback-age: { value: oldest.front-end.udp-fallback, at: run.end }
  tcp-cache-age: { value: oldest.front-end.tcp-cache, at: run.end }
  tcp-fallback-age: { value: oldest.front-end.tcp-fallback, at: run.end }

answer: >-
  The Internet path lost pings for {path-down}. Through the UDP tunnel, requests failed for {udp-plain-errors} with a long-lived
  connection, {udp-heartbeat-errors} with heartbeats, {udp-short-errors} with short connections, {udp-retry-errors} with retries,
  {udp-cache-errors} with a cache, and {udp-fallback-errors} with a fallback to answers up to {udp-fallback-age} old. Through the
  TCP tunnel, they failed for {tcp-plain-errors} with a long-lived connection, and {tcp-retry-errors} with retries

expect:
  - name: a fallback to the last answer hides every error
    always: udp-fallback.answered and tcp-fallback.answered
  - name: the cache serves no expired answers
    that: oldest.front-end.udp-cache < $ttl + $deadline + 1s
    at: run.end
  - name: short connections through the UDP tunnel work within 3 s after the flaps
    only: $down <= 20s # After a longer flap, OpenVPN may have to reconnect first.
    back: udp-short.answered
    of: flaps.end
    within: 3s
  - name: retries hide flaps that are longer than the deadline
    only: $loss == 100% and $down > 2 * $deadline
    always: udp-retry.answered
    known: the user gives up before the path returns
  - name: a TCP tunnel hides flaps that are longer than the deadline
    only: $loss == 100% and $down > 2 * $deadline
    always: tcp-plain.answered
    known: the tunnel can only delay a request, and the user gives up first
