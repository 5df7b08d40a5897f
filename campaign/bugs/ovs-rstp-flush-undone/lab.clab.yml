# A triangle of Open vSwitch bridges with RSTP. s1 is the root bridge, and the port to2 of s3 is the alternate port.
#
#   h2 -- s2 -- s1 -- s3 -- h3
#          \_________/
name: ovs-triangle
topology:
  defaults: { kind: linux, image: chaos/linux, sysctls: { net.ipv6.conf.all.disable_ipv6: 1 } }
  groups:
    switches:
      {
        image: campaign/openvswitch,
        cmd: sh /start.sh,
        binds: [../../ovs/start.sh:/start.sh:ro],
        env: { AUTO_EDGE: 'false' },
      }
  nodes:
    s1: { group: switches, env: { ID: 1 } }
    s2: { group: switches, env: { ID: 2 } }
    s3: { group: switches, env: { ID: 3 } }
    h1: {}
    h2: { exec: [ip address add 10.0.0.2/24 dev eth1] }
    h3: { exec: [ip address add 10.0.0.3/24 dev eth1] }
  links:
    - { endpoints: [s1:to2, s2:to1], vars: &slow { chaos: { rate: 1mbit, limit: 20 } } }
    - { endpoints: [s1:to3, s3:to1], vars: *slow }
    - { endpoints: [s2:to3, s3:to2], vars: *slow }
    - endpoints: [h1:eth1, s1:host]
    - endpoints: [h2:eth1, s2:host]
    - endpoints: [h3:eth1, s3:host]
