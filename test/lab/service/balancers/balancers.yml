name: balancers
about: Kills HAProxy and then keepalived on one node. The other node takes over each time.
lab: balancers.clab.yml
observe: { vip: { vrrp: { group: 7 } } }
probes:
  site: { http: { from: users, to: 10.0.0.9, port: 8080, rate: 5/s, timeout: 500ms } }
ready: { within: 60s, hold: 3s, that: [vip.master == lb-a, site.ok] }
timeline:
  - { id: kill-haproxy, at: 2s, for: 10s, kill: { node: lb-a, service: haproxy } }
  - {
      id: kill-keepalived,
      after: kill-haproxy + 15s,
      for: 10s,
      kill: { node: lb-a, service: keepalived },
    }
recovery: { until: ready, at-most: 30s }
expect:
  - {
      name: the address moves when HAProxy is killed,
      always: vip.master == lb-b and site.ok,
      during: kill-haproxy.start + 6s .. kill-haproxy.end,
    }
  # A killed router cannot release the address.
  - {
      name: the backup takes the address when keepalived is killed,
      always: 'vip.holds["lb-b"] and site.ok',
      during: kill-keepalived.start + 6s .. kill-keepalived.end,
    }
