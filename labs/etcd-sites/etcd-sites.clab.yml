# An etcd cluster across two sites and a witness. Each pair of members has its own link. There are no backup routes, so two
# members cannot reach each other when their link fails.
#
#   users-a -- etcd-a ==== a-b ==== etcd-b -- users-b
#                 \                   /
#                 a-w               b-w
#                    \             /
#                       witness
name: etcd-sites

topology:
  defaults:
    kind: linux
  groups:
    members:
      image: chaos/etcd
      env:
        ETCD_INITIAL_CLUSTER: etcd-a=http://10.0.0.1:2380,etcd-b=http://10.0.0.2:2380,witness=http://10.0.0.3:2380
        # In milliseconds. These are etcd's defaults.
        ETCD_HEARTBEAT_INTERVAL: ${HEARTBEAT:=100}
        ETCD_ELECTION_TIMEOUT: ${ELECTION:=1000}
      # Clients reach the other members through the member at their own site.
      sysctls: { net.ipv4.ip_forward: 1 }
    users:
      image: chaos/linux

  nodes:
    etcd-a:
      group: members
      labels: { site: a, role: member }
      exec:
        - ip address add 10.0.0.1/32 dev lo
        - ip address add 10.1.12.1/30 dev eth1
        - ip address add 10.1.13.1/30 dev eth2
        - ip address add 10.2.1.1/24 dev eth3
        - ip route add 10.0.0.2 via 10.1.12.2 src 10.0.0.1
        - ip route add 10.0.0.3 via 10.1.13.2 src 10.0.0.1
        - ip route add 10.2.2.0/24 via 10.1.12.2
    etcd-b:
      group: members
      labels: { site: b, role: member }
      exec:
        - ip address add 10.0.0.2/32 dev lo
        - ip address add 10.1.12.2/30 dev eth1
        - ip address add 10.1.23.1/30 dev eth2
        - ip address add 10.2.2.1/24 dev eth3
        - ip route add 10.0.0.1 via 10.1.12.1 src 10.0.0.2
        - ip route add 10.0.0.3 via 10.1.23.2 src 10.0.0.2
        - ip route add 10.2.1.0/24 via 10.1.12.1
    witness:
      group: members
      labels: { site: w, role: member }
      exec:
        - ip address add 10.0.0.3/32 dev lo
        - ip address add 10.1.13.2/30 dev eth1
        - ip address add 10.1.23.2/30 dev eth2
        - ip route add 10.0.0.1 via 10.1.13.1 src 10.0.0.3
        - ip route add 10.0.0.2 via 10.1.23.1 src 10.0.0.3
        - ip route add 10.2.1.0/24 via 10.1.13.1
        - ip route add 10.2.2.0/24 via 10.1.23.1
    users-a:
      group: users
      labels: { site: a, role: client }
      exec:
        - ip address add 10.2.1.10/24 dev eth1
        - ip route add default via 10.2.1.1
    users-b:
      group: users
      labels: { site: b, role: client }
      exec:
        - ip address add 10.2.2.10/24 dev eth1
        - ip route add default via 10.2.2.1

  links:
    - endpoints: [etcd-a:eth1, etcd-b:eth1]
      vars: { chaos: { name: a-b, rate: 100mbit } }
    - endpoints: [etcd-a:eth2, witness:eth1]
      vars: { chaos: { name: a-w, rate: 100mbit } }
    - endpoints: [etcd-b:eth2, witness:eth2]
      vars: { chaos: { name: b-w, rate: 100mbit } }
    - endpoints: [etcd-a:eth3, users-a:eth1]
      vars: { chaos: { name: lan-a, rate: 100mbit } }
    - endpoints: [etcd-b:eth3, users-b:eth1]
      vars: { chaos: { name: lan-b, rate: 100mbit } }
