# A triangle of switches with STP, and a host on each.
#
#          sw1  (root)
#     ring12  ring13
#      sw2 ring23 sw3       sw3 blocks its end of ring23
#
# All costs are equal. sw2 and sw3 reach the root directly, and sw2 is the designated bridge on ring23 (lower bridge ID).
# The links are slow (2 Mbit/s), which limits a loop to a few thousand frames per second.
name: ring-of-switches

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

  nodes:
    sw1:
      group: switches
      labels: { role: switch }
      env: { BRIDGE_PRIORITY: 4096 }
    sw2:
      group: switches
      labels: { role: switch }
      env: { BRIDGE_PRIORITY: 8192 }
    sw3:
      group: switches
      labels: { role: switch }
      env: { BRIDGE_PRIORITY: 12288 }
    h1:
      group: hosts
      labels: { role: host }
      exec: [ip address add 10.0.0.1/24 dev eth1]
    h2:
      group: hosts
      labels: { role: host }
      exec: [ip address add 10.0.0.2/24 dev eth1]
    h3:
      group: hosts
      labels: { role: host }
      exec: [ip address add 10.0.0.3/24 dev eth1]

  links:
    - endpoints: [sw1:eth2, sw2:eth2]
      vars: { chaos: { name: ring12, rate: 2mbit, limit: 100 } }
    - endpoints: [sw1:eth3, sw3:eth2]
      vars: { chaos: { name: ring13, rate: 2mbit, limit: 100 } }
    - endpoints: [sw2:eth3, sw3:eth3]
      vars: { chaos: { name: ring23, rate: 2mbit, limit: 100 } }
    - endpoints: [h1:eth1, sw1:eth1]
      vars: { chaos: { rate: 2mbit, limit: 100 } }
    - endpoints: [h2:eth1, sw2:eth1]
      vars: { chaos: { rate: 2mbit, limit: 100 } }
    - endpoints: [h3:eth1, sw3:eth1]
      vars: { chaos: { rate: 2mbit, limit: 100 } }
