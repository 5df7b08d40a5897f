# Four Open vSwitch bridges with RSTP, in a ring with one diagonal. Each bridge has one host.
#
#   s1 -- s2      s1 is the root bridge, and s2 has the next best priority.
#   |   / |       The port to3 leads to s3, and so on.
#   s3 -- s4
#
# The links are slow, which limits the traffic in a loop.
name: ovs-mesh
topology:
  defaults: { kind: linux, image: chaos/linux }
  groups:
    switches:
      image: campaign/openvswitch
      cmd: sh /start.sh
      binds: [start.sh:/start.sh:ro]
      sysctls: { net.ipv6.conf.all.disable_ipv6: 1, net.ipv6.conf.default.disable_ipv6: 1 }
    hosts:
      sysctls: { net.ipv6.conf.all.disable_ipv6: 1 }
  nodes:
    s1: { group: switches, env: { ID: 1 } }
    s2: { group: switches, env: { ID: 2 } }
    s3: { group: switches, env: { ID: 3 } }
    s4: { group: switches, env: { ID: 4 } }
    h1: { group: hosts, exec: [ip address add 10.0.0.1/24 dev eth1] }
    h2: { group: hosts, exec: [ip address add 10.0.0.2/24 dev eth1] }
    h3: { group: hosts, exec: [ip address add 10.0.0.3/24 dev eth1] }
    h4: { group: hosts, exec: [ip address add 10.0.0.4/24 dev eth1] }
  links:
    - { endpoints: [s1:to2, s2:to1], vars: &slow { chaos: { rate: 256kbit, limit: 20 } } }
    - { endpoints: [s1:to3, s3:to1], vars: *slow }
    - { endpoints: [s2:to3, s3:to2], vars: *slow }
    - { endpoints: [s2:to4, s4:to2], vars: *slow }
    - { endpoints: [s3:to4, s4:to3], vars: *slow }
    - endpoints: [h1:eth1, s1:host]
    - endpoints: [h2:eth1, s2:host]
    - endpoints: [h3:eth1, s3:host]
    - endpoints: [h4:eth1, s4:host]
