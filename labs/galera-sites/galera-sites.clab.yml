# A Galera (MariaDB) cluster across two sites, with an arbitrator that votes but stores no data. Each pair of members has its
# own link and no backup route. When a link fails, messages are lost unless Galera relays them through the third member.
#
#   users-a -- db-a ==== a-b ==== db-b -- users-b
#                 \                   /
#                 a-w               b-w
#                    \             /
#                       arbitrator
name: galera-sites

topology:
  defaults:
    kind: linux
  groups:
    members:
      image: chaos/mariadb
      env:
        GALERA_MEMBERS: 10.0.0.1,10.0.0.2
        # GCACHE is the write-set cache, from which a returning member gets the writes it missed. DATA is the tablespace size.
        MARIADB_SETTINGS: wsrep_provider_options=gcache.size=${GCACHE:=128M};innodb_data_file_path=ibdata1:${DATA:=12M}:autoextend
        # A member aborts when it needs a full copy of the data. Restart it after 5 seconds.
        MARIADB_RESTART: 5
      # Clients reach the other members through the member at their own site.
      sysctls: { net.ipv4.ip_forward: 1 }
    users:
      image: chaos/linux

  nodes:
    db-a:
      group: members
      labels: { site: a, role: member }
      env: { GALERA_ADDRESS: 10.0.0.1 }
      exec:
        - ip address add 10.0.0.1/32 dev lo
        - ip address add 10.1.12.1/30 dev eth1
        - ip address add 10.1.13.1/30 dev eth2
        - ip address add 10.2.1.1/24 dev eth3
        - ip route add 10.0.0.2 via 10.1.12.2 src 10.0.0.1
        - ip route add 10.0.0.3 via 10.1.13.2 src 10.0.0.1
        - ip route add 10.2.2.0/24 via 10.1.12.2
    db-b:
      group: members
      labels: { site: b, role: member }
      env: { GALERA_ADDRESS: 10.0.0.2 }
      exec:
        - ip address add 10.0.0.2/32 dev lo
        - ip address add 10.1.12.2/30 dev eth1
        - ip address add 10.1.23.1/30 dev eth2
        - ip address add 10.2.2.1/24 dev eth3
        - ip route add 10.0.0.1 via 10.1.12.1 src 10.0.0.2
        - ip route add 10.0.0.3 via 10.1.23.2 src 10.0.0.2
        - ip route add 10.2.1.0/24 via 10.1.12.1
    arbitrator:
      group: members
      labels: { site: w, role: member }
      env: { GALERA_ARBITRATOR: on }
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
    - endpoints: [db-a:eth1, db-b:eth1]
      vars: { chaos: { name: a-b, rate: 100mbit } }
    - endpoints: [db-a:eth2, arbitrator:eth1]
      vars: { chaos: { name: a-w, rate: 100mbit } }
    - endpoints: [db-b:eth2, arbitrator:eth2]
      vars: { chaos: { name: b-w, rate: 100mbit } }
    - endpoints: [db-a:eth3, users-a:eth1]
      vars: { chaos: { name: lan-a, rate: 100mbit } }
    - endpoints: [db-b:eth3, users-b:eth1]
      vars: { chaos: { name: lan-b, rate: 100mbit } }
