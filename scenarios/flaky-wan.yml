name: flaky-wan
about: >
  Two sites share a layer 2 link, and each site has one firewall of a VRRP pair. The link becomes flaky but stays up: first
  burst loss, then flapping, then one-way loss. Do both firewalls become master, for how long, and how are users affected?
tags: [nightly]

# 1. The lab. The link between the sites is named dci. Each $name is a parameter from the end of this file.
lab:
  file: ../labs/two-site-firewall/two-site-firewall.clab.yml
  env: { ADVERT: $advert in s, GARP_DELAY: $garp-delay in s }
groups: { site-a: site=a, site-b: site=b }

# 2. The healthy state. Observers watch the protocols, and probes send the users' traffic.
observe:
  gw: { vrrp: { group: 51 } }
  tree: { stp: {} }
  core: { ospf: {} }
  dci: { link: { link: dci } }
probes: # UDP tests the path to the server. A ping also tests the path back.
  users-a: { udp: { from: client-a, to: server, ok: { loss: '< 5%', over: 1s } } }
  users-b: { udp: { from: client-b, to: server, ok: { loss: '< 5%', over: 1s } } }
  ping-a: { icmp: { from: client-a, to: server, ok: { loss: '< 5%', over: 1s } } }
  ping-b: { icmp: { from: client-b, to: server, ok: { loss: '< 5%', over: 1s } } }
ready: # The timeline starts when these conditions have been true for 10 s.
  hold: 10s
  that:
    - gw.master == fw-a
    - tree.roots == 1
    - core.full
    - dci.up
    - users-a.ok and ping-a.ok
    - users-b.ok and ping-b.ok

# 3. The faults
timeline:
  - id: bursts
    at: 20s
    for: 4m
    impair:
      link: dci
      delay: 20ms
      jitter: 5ms
      loss: { burst: { mean: $loss, length: $burst } }
  - id: flapping
    after: bursts + 30s
    for: 1m
    flap: { on: 4s, off: 4s }
    black-hole: { link: dci }
  - id: deaf # Site B can still send to site A, but receives nothing.
    after: flapping + 30s
    for: 45s
    black-hole: { link: dci, toward: site-b }
recovery: { until: ready, at-most: 90s }

# 4. The checks. A budget allows short violations.
expect:
  - name: time with two masters during burst loss is within budget
    always: gw.masters <= 1
    during: bursts
    budget: { longest: 5 * $advert, total: 30s }
  - name: time with two masters during flapping is within budget
    always: gw.masters <= 1
    during: flapping
    budget: { longest: 5 * $advert, total: 30s }
  - name: there is always a master
    always: gw.masters >= 1
    budget: { longest: 1s }
  # Site A users do not need the link, but a second master redirects their traffic with a gratuitous ARP.
  - name: outage for site A users is within budget
    always: ping-a.ok
    budget: { longest: 4 * $garp-delay, total: 60s }
  # This check fails. `known` marks it as an expected failure, so the run still passes.
  - name: site B users reach the server while their own firewall is master
    always: ping-b.ok
    during: deaf.start + 10s .. deaf.end
    budget: { total: 5s }
    known: replies go to the nearer master, in site A, and are then lost on the inter-site link
  - name: only one master remains soon after the link recovers
    back: gw.masters == 1
    of: deaf.end
    within: 5 * $advert
    hold: 10s
  - name: all users recover within 15 s
    back: users-a.ok and users-b.ok and ping-a.ok and ping-b.ok
    of: deaf.end
    within: 15s
    hold: 10s

# 5. The report: measured values, and a headline that quotes them. docs/case-studies/flaky-wan.md explains the results.
measure:
  dual-master: { time: gw.masters > 1, during: each step }
  dual-master-episodes: { count: gw.masters > 1, during: each step }
  dual-master-longest: { longest: gw.masters > 1, during: each step }
  no-master: { time: gw.masters == 0 }
  two-roots: { time: tree.roots > 1, during: each step }
  # Time an outage with `answered`, which follows each packet. `ok` is an average, so it recovers later.
  blackout-a: { time: not ping-a.answered, during: each step }
  blackout-a-longest: { longest: not ping-a.answered, during: each step }
  blackout-b: { time: not ping-b.answered, during: each step }
  one-way-blackout-b: { time: not users-b.answered, during: each step }
  not-served-a: { time: not ping-a.answered }
  not-served-b: { time: not ping-b.answered }
answer: Both firewalls were master for {dual-master[bursts]} under burst loss and {dual-master[deaf]} under one-way loss

# 6. The parameters. To change one: chaos run flaky-wan.yml --set loss=50%
params:
  loss: { default: 30%, min: 0%, max: 100%, about: mean burst loss in each direction }
  burst: { default: 200ms, min: 10ms, about: mean duration of a loss burst }
  advert: { default: 1s, min: 100ms, max: 10s, about: VRRP advertisement interval }
  # keepalived repeats its gratuitous ARP this long after it has heard a second master.
  garp-delay: { default: 5s, min: 0s, max: 60s, about: 'gratuitous ARP delay, in whole seconds' }
