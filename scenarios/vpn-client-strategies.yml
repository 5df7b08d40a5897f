name: vpn-client-strategies
about: >
  A web front end reaches its back end through an OpenVPN tunnel, and the tunnel's Internet path flaps. Which strategy hides the
  errors from users: short connections, retries, heartbeats, a cache, or a TCP tunnel?
tags: [vpn]

lab:
  file: ../labs/vpn-sites/vpn-clients.clab.yml
  env: { DEADLINE: $deadline in s, CACHE_TTL: $ttl in s }

params:
  down: { default: 10s, min: 200ms, about: 'mean length of a flap; each flap varies by up to 50%' }
  up: { default: 15s, min: 1s, about: 'mean time between two flaps; it varies in the same way' }
  loss: { default: 100%, min: 1%, max: 100%, about: 'packet loss in each direction during a flap' }
  duration: { default: 60s, min: 10s, about: 'how long the path keeps flapping' }
  deadline: { default: 2s, min: 1s, max: 30s, about: 'how long a user waits for an answer' }
  ttl: { default: 30s, min: 2s, max: 1h, multiple-of: 1s, about: 'lifetime of a cache entry' }

# One probe for each tunnel and strategy. labs/vpn-sites/app/front-end.py describes the strategies.
probes:
  ${tunnel}-${strategy}:
    each: &clients
      tunnel: [udp, tcp]
      strategy: [plain, short, retry, heartbeat, cache, fallback]
    http:
      from: users
      to: front-end
      address: 10.1.0.10
      path: /${tunnel}/${strategy}
      rate: 1/s
      timeout: $deadline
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
  # Each probe sends one request per second, so one second is one failed request. A request that only waited does not count.
  ${tunnel}-${strategy}-errors: { each: *clients, time: '${tunnel}-${strategy}.problem != none' }
  # Latency of all responses, including errors.
  ${tunnel}-${strategy}-p99: { each: *clients, p99: '${tunnel}-${strategy}.latency' }
  ${tunnel}-${strategy}-p50: { each: *clients, p50: '${tunnel}-${strategy}.latency' }
  # Age of the oldest answer that a user received.
  ${tunnel}-${strategy}-age:
    each: { tunnel: [udp, tcp], strategy: [cache, fallback] }
    value: oldest.front-end.${tunnel}-${strategy}
    at: run.end

answer: >-
  The Internet path lost pings for {path-down}. Through the UDP tunnel, requests failed for {udp-plain-errors} with a long-lived
  connection, {udp-heartbeat-errors} with heartbeats, {udp-short-errors} with short connections, {udp-retry-errors} with retries,
  {udp-cache-errors} with a cache, and {udp-fallback-errors} with a fallback to answers up to {udp-fallback-age} old. Through the
  TCP tunnel, they failed for {tcp-plain-errors} with a long-lived connection, and {tcp-retry-errors} with retries

expect:
  - name: a fallback to the last answer hides every error
    always: udp-fallback.problem == none and tcp-fallback.problem == none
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
    always: udp-retry.problem == none
    known: the user gives up before the path returns
  - name: a TCP tunnel hides flaps that are longer than the deadline
    only: $loss == 100% and $down > 2 * $deadline
    always: tcp-plain.problem == none
    known: the tunnel can only delay a request, and the user gives up first
