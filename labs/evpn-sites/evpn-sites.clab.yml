# One VLAN at two sites, 10.0.0.0/24, with spanning tree on both switches.
#
#   a1   bad              b1  b2  quiet       the host "quiet" only sends replies
#    leaf-a ===== dci ===== leaf-b
#
# INTERCONNECT selects how the sites are connected: trunk, guarded-trunk, evpn or evpn-no-flood. See config/leaf.sh.
name: evpn-sites

topology:
  defaults:
    kind: linux
    # IPv6 is disabled so that hosts send nothing when their link comes up.
    sysctls: { net.ipv6.conf.all.disable_ipv6: 1, net.ipv6.conf.default.disable_ipv6: 1 }
  groups:
    hosts:
      image: chaos/linux
    leafs:
      image: chaos/frr
      env: { INTERCONNECT: '${INTERCONNECT:=evpn}' }
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/leaf.sh:/opt/leaf.sh:ro
      exec:
        - ip link add br0 type bridge mcast_snooping 0 stp_state 1 forward_delay 400 max_age 600

  nodes:
    leaf-a:
      group: leafs
      labels: { site: a, role: switch }
      exec: [sh /opt/leaf.sh 1 2 eth1 eth2]
    leaf-b:
      group: leafs
      labels: { site: b, role: switch }
      exec: [sh /opt/leaf.sh 2 1 eth1 eth2 eth3]
    a1: { group: hosts, labels: { site: a, role: host }, exec: [ip address add 10.0.0.11/24 dev eth1] }
    bad: { group: hosts, labels: { site: a, role: host } }
    b1: { group: hosts, labels: { site: b, role: host }, exec: [ip address add 10.0.0.21/24 dev eth1] }
    b2: { group: hosts, labels: { site: b, role: host }, exec: [ip address add 10.0.0.22/24 dev eth1] }
    quiet: { group: hosts, labels: { site: b, role: host }, exec: [ip address add 10.0.0.23/24 dev eth1] }

  links:
    - endpoints: [a1:eth1, leaf-a:eth1]
    - endpoints: [bad:eth1, leaf-a:eth2]
    - endpoints: [b1:eth1, leaf-b:eth1]
    - endpoints: [b2:eth1, leaf-b:eth2]
    - endpoints: [quiet:eth1, leaf-b:eth3]
    - endpoints: [leaf-a:eth9, leaf-b:eth9]
      vars: { chaos: { name: dci, rate: 1mbit, limit: 50 } }
