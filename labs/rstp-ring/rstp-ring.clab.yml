# A triangle of Open vSwitch bridges with RSTP, and a host on two of them.
#
#     h1 - sw1  (root)
#     ring12  ring13
#      sw2 ring23 sw3 - h3       sw3's end of ring23 is its alternate port
#
# The links are slow (2 Mbit/s) to limit the traffic if the ring forms a loop.
name: rstp-ring

topology:
  defaults:
    kind: linux
  groups:
    switches:
      image: chaos/openvswitch
      labels: { role: switch }
    hosts:
      image: chaos/linux
      labels: { role: host }

  nodes:
    sw1:
      group: switches
      exec: ['ovs-vsctl set bridge br0 other_config:rstp-priority=4096']
    sw2:
      group: switches
      exec: ['ovs-vsctl set bridge br0 other_config:rstp-priority=8192']
    sw3:
      group: switches
    h1:
      group: hosts
      exec: [ip address add 10.0.0.1/24 dev eth1]
    h3:
      group: hosts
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
    - endpoints: [h3:eth1, sw3:eth1]
      vars: { chaos: { rate: 2mbit, limit: 100 } }
