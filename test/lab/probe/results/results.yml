name: results
lab: results.clab.yml
probes:
  ping: { icmp: { from: client, to: server, rate: 20/s, ok: { loss: '< 5%', over: 1s } } }
  echo: { tcp: { from: client, to: server, session: true, rate: 10/s } }
  missing: { command: { from: client, run: [no-such-tool], rate: 0.2/s } }
  interpreter: { command: { from: client, run: [/check], rate: 0.2/s } }
  piped: { command: { from: client, run: [sh, -c, 'no-such-tool | grep split'], rate: 0.2/s } }
  source: { tcp: { from: client, to: server, source: 10.0.0.99, rate: 0.2/s } }
  health: { command: { from: client, run: [sh, -c, 'echo no quorum >&2; exit 3'], rate: 0.2/s } }
  hangs:
    command: { from: client, run: [sh, -c, 'echo waiting; exec sleep 9'], rate: 0.2/s, timeout: 1s }
ready: { hold: 1s, that: [ping.ok] }
timeline:
  - id: spikes
    at: 1s
    for: 5s
    flap: { on: 200ms, off: 800ms }
    impair: { link: client~server, toward: server, delay: 60ms }
  - { id: black-hole, at: 8s, for: 2s, black-hole: { link: client~server } }
recovery: 3s
measure:
  ping-p50: { p50: ping.rtt, during: spikes }
  ping-p99: { p99: ping.rtt, during: spikes }
  echo-p99: { p99: echo.latency, during: spikes }
  outage: { time: not ping.answered }
expect:
  - { name: missing, never: missing.ok }
  - { name: interpreter, never: interpreter.ok }
  - { name: piped, never: piped.ok }
  - { name: source, never: source.ok }
  - { name: count, always: missing.failed == 0 }
  - { name: health, always: health.ok }
  - { name: hangs, always: hangs.ok }
