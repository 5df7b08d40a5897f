# Two VRRP routers on one switch. This is the smallest lab that can have two masters.
#
#   r1 (priority 150) -- to-r1 -- sw -- to-r2 -- r2 (priority 100)        VIP 10.0.0.254
name: vrrp-pair

topology:
  groups:
    routers:
      kind: linux
      image: chaos/keepalived
      env:
        # The advertisement interval in seconds. VRRPv3 supports steps of 0.01 s.
        ADVERT: ${ADVERT:=1}
      binds:
        - config/__clabNodeName__.conf:/etc/keepalived/keepalived.conf:ro

  nodes:
    r1:
      group: routers
      labels: { role: router }
      exec: [ip address add 10.0.0.1/24 dev eth1]
    r2:
      group: routers
      labels: { role: router }
      exec: [ip address add 10.0.0.2/24 dev eth1]
    sw:
      kind: linux
      image: chaos/bridge
      labels: { role: switch }

  links:
    - endpoints: [r1:eth1, sw:eth1]
      vars: { chaos: { name: to-r1 } }
    - endpoints: [r2:eth1, sw:eth2]
      vars: { chaos: { name: to-r2 } }
