# Two Open vSwitch bridges with RSTP and two parallel links. s1 is the root bridge.
#
#   h1 -- s1 == s2 -- h2      On s2, p1 is the root port and p2 is the alternate port.
name: ovs-pair
topology:
  defaults: { kind: linux, image: chaos/linux, sysctls: { net.ipv6.conf.all.disable_ipv6: 1 } }
  groups:
    switches: { image: campaign/openvswitch, cmd: sh /start.sh, binds: [start.sh:/start.sh:ro] }
  nodes:
    s1: { group: switches, env: { PRIORITY: 4096 } }
    s2: { group: switches, env: { PRIORITY: 8192 } }
    h1: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    h2: { exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - { endpoints: [s1:p1, s2:p1], vars: { chaos: { name: first, rate: 256kbit, limit: 20 } } }
    - { endpoints: [s1:p2, s2:p2], vars: { chaos: { name: second, rate: 256kbit, limit: 20 } } }
    - endpoints: [h1:eth1, s1:host]
    - endpoints: [h2:eth1, s2:host]
