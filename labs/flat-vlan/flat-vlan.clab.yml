# One flat VLAN across a ring of three switches with STP. The VLAN has a VRRP router pair, two hosts that exchange traffic,
# and a host with a faulty network card.
#
#      r1 h1                    access ports are faster than trunks, so one port can saturate a trunk
#       sw1  (root)
#   trunk12  trunk13
#     sw2 trunk23 sw3           sw3 blocks its end of trunk23
#     bad        r2 h3          VIP 10.0.0.254
name: flat-vlan

topology:
  defaults:
    kind: linux
  groups:
    switches:
      image: chaos/bridge
      env:
        STP: on
        HELLO_TIME: ${HELLO_TIME:=2}
        MAX_AGE: ${MAX_AGE:=20}
        FORWARD_DELAY: ${FORWARD_DELAY:=15}
    hosts:
      image: chaos/linux
    routers:
      image: chaos/keepalived
      env: { ADVERT: 1 }
      binds:
        - config/__clabNodeName__.conf:/etc/keepalived/keepalived.conf:ro

  nodes:
    sw1: { group: switches, labels: { role: switch }, env: { BRIDGE_PRIORITY: 4096 } }
    sw2: { group: switches, labels: { role: switch }, env: { BRIDGE_PRIORITY: 8192 } }
    sw3: { group: switches, labels: { role: switch }, env: { BRIDGE_PRIORITY: 12288 } }
    r1: { group: routers, exec: [ip address add 10.0.0.251/24 dev eth1] }
    r2: { group: routers, exec: [ip address add 10.0.0.252/24 dev eth1] }
    h1: { group: hosts, exec: [ip address add 10.0.0.1/24 dev eth1] }
    h3: { group: hosts, exec: [ip address add 10.0.0.3/24 dev eth1] }
    bad: { group: hosts, exec: [ip address add 10.0.0.2/24 dev eth1] }

  links:
    - endpoints: [sw1:eth2, sw2:eth2]
      vars: { chaos: { name: trunk12, rate: ${TRUNK:=2}mbit, limit: 100 } }
    - endpoints: [sw1:eth3, sw3:eth2]
      vars: { chaos: { name: trunk13, rate: ${TRUNK:=2}mbit, limit: 100 } }
    - endpoints: [sw2:eth3, sw3:eth3]
      vars: { chaos: { name: trunk23, rate: ${TRUNK:=2}mbit, limit: 100 } }
    - endpoints: [r1:eth1, sw1:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100 } }
    - endpoints: [h1:eth1, sw1:eth4]
      vars: { chaos: { rate: 10mbit, limit: 100 } }
    - endpoints: [r2:eth1, sw3:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100 } }
    - endpoints: [h3:eth1, sw3:eth4]
      vars: { chaos: { rate: 10mbit, limit: 100 } }
    - endpoints: [bad:eth1, sw2:eth1]
      vars: { chaos: { rate: 10mbit, limit: 100 } }
