# The lab vrrp-pair, with lower_prio_no_advert on the master.
name: vrrp-no-answer

topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: chaos/keepalived
      binds: [r1.conf:/etc/keepalived/keepalived.conf:ro]
      exec: [ip address add 10.0.0.1/24 dev eth1]
    r2:
      image: chaos/keepalived
      env: { ADVERT: '0.3' }
      binds: [../../../labs/vrrp-pair/config/r2.conf:/etc/keepalived/keepalived.conf:ro]
      exec: [ip address add 10.0.0.2/24 dev eth1]
    sw: { image: chaos/bridge }

  links:
    - endpoints: [r1:eth1, sw:eth1]
    - endpoints: [r2:eth1, sw:eth2]
      vars: { chaos: { name: to-r2 } }
