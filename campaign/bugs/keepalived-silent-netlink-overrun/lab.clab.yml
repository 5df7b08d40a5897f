# One keepalived router. VRRP does not use eth2. With CASE=control, keepalived has a larger netlink buffer.
name: keepalived-netlink-overrun
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    r1:
      image: campaign/keepalived
      cmd: sh -c 'ip address add 10.0.1.1/24 dev eth1 && exec keepalived -n -l -D -G --config-id ${CASE:=trigger}'
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf:ro]
    lan: {}
  links:
    - { endpoints: [r1:eth1, lan:eth1], vars: { chaos: { name: used } } }
    - { endpoints: [r1:eth2, lan:eth2], vars: { chaos: { name: unused } } }
