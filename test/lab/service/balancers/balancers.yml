name: balancers
about: of two daemons in one node first one is killed, then the other; each time the other node serves
lab: balancers.clab.yml
observe: { vip: { vrrp: { group: 7 } } }
probes:
  site: { http: { from: users, to: 10.0.0.9, port: 8080, rate: 5/s, timeout: 500ms } }
ready: { within: 60s, hold: 3s, that: [vip.master == lb-a, site.ok] }
timeline:
  - { id: balancer, at: 2s, for: 10s, kill: { node: lb-a, service: haproxy } }
  - { id: router, after: balancer + 15s, for: 10s, kill: { node: lb-a, service: keepalived } }
recovery: { until: ready, at-most: 30s }
expect:
  - {
      name: the address leaves who balances no more,
      always: vip.master == lb-b and site.ok,
      during: balancer.start + 6s .. balancer.end,
    }
  # A killed router cannot release the address.
  - {
      name: the other one takes it from who routes no more,
      always: 'vip.holds["lb-b"] and site.ok',
      during: router.start + 6s .. router.end,
    }
