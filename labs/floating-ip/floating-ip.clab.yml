# A cluster with one node at each site and a floating IP address for the users. The nodes communicate over a dedicated
# heartbeat link. With CLUSTER=quorum-device, a quorum device at a third site also has a vote.
#
#   users-a          users-b       users 10.0.10.0/24, the floating address 10.0.10.100
#      |                |
#     sw-a ==== lan === sw-b
#      |                |
#    node-a = heartbeat = node-b   corosync 10.0.1.0/24, pacemaker
#        \              /
#         \            /
#            witness               corosync-qnetd 10.0.2.1 and 10.0.3.1
name: floating-ip

topology:
  defaults:
    kind: linux
  groups:
    members:
      image: chaos/corosync
      binds:
        - config/${CLUSTER:=two-nodes}.corosync.conf:/etc/corosync/corosync.conf:ro
        - config/${FENCING:=no-fencing}.cib.xml:/etc/pacemaker/cib.xml:ro
    users:
      image: chaos/linux
    switches:
      image: chaos/bridge

  nodes:
    node-a:
      group: members
      labels: { site: a, role: member }
      exec:
        - ip address add 10.0.10.1/24 dev eth1
        - ip address add 10.0.1.1/24 dev eth2
        - ip address add 10.0.2.2/24 dev eth3
    node-b:
      group: members
      labels: { site: b, role: member }
      exec:
        - ip address add 10.0.10.2/24 dev eth1
        - ip address add 10.0.1.2/24 dev eth2
        - ip address add 10.0.3.2/24 dev eth3
        - ip route add 10.0.2.0/24 via 10.0.3.1
    witness:
      image: chaos/qnetd
      labels: { site: w, role: witness }
      exec:
        - ip address add 10.0.2.1/24 dev eth1
        - ip address add 10.0.3.1/24 dev eth2
    sw-a:
      group: switches
      labels: { site: a, role: switch }
    sw-b:
      group: switches
      labels: { site: b, role: switch }
    users-a:
      group: users
      labels: { site: a, role: client }
      exec:
        - ip address add 10.0.10.11/24 dev eth1
    users-b:
      group: users
      labels: { site: b, role: client }
      exec:
        - ip address add 10.0.10.12/24 dev eth1

  links:
    - endpoints: [sw-a:eth3, sw-b:eth3]
      vars: { chaos: { name: lan, rate: 100mbit } }
    - endpoints: [node-a:eth1, sw-a:eth1]
    - endpoints: [node-b:eth1, sw-b:eth1]
    - endpoints: [users-a:eth1, sw-a:eth2]
    - endpoints: [users-b:eth1, sw-b:eth2]
    - endpoints: [node-a:eth2, node-b:eth2]
      vars: { chaos: { name: heartbeat, rate: 100mbit } }
    - endpoints: [node-a:eth3, witness:eth1]
      vars: { chaos: { name: a-w, rate: 100mbit } }
    - endpoints: [node-b:eth3, witness:eth2]
      vars: { chaos: { name: b-w, rate: 100mbit } }
