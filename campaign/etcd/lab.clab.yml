# Three etcd members and a client on one switch. Snapshots and compactions are frequent, so that faults meet them.
name: etcd
topology:
  defaults: { kind: linux }
  groups:
    members:
      image: campaign/etcd
      labels: { role: member }
      config: { vars: { chaos: { disks: [/var/lib/etcd] } } }
      cmd: etcd
      restart-policy: always # as in the service file
      env:
        ETCD_DATA_DIR: /var/lib/etcd/data
        ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
        ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
        ETCD_INITIAL_CLUSTER: e1=http://10.0.0.1:2380,e2=http://10.0.0.2:2380,e3=http://10.0.0.3:2380
        ETCD_HEARTBEAT_INTERVAL: '250'
        ETCD_ELECTION_TIMEOUT: '1500'
        ETCD_SNAPSHOT_COUNT: '10'
        ETCD_SNAPSHOT_CATCHUP_ENTRIES: '5'
        ETCD_AUTO_COMPACTION_RETENTION: 10s
        ETCD_FEATURE_GATES: 'InitialCorruptCheck=${INITIAL_CHECK:=true},CompactHashCheck=true'
        ETCD_COMPACT_HASH_CHECK_TIME: 15s
  nodes:
    e1:
      group: members
      env:
        {
          ETCD_NAME: e1,
          ETCD_INITIAL_ADVERTISE_PEER_URLS: 'http://10.0.0.1:2380',
          ETCD_ADVERTISE_CLIENT_URLS: 'http://10.0.0.1:2379',
        }
      exec: [ip address add 10.0.0.1/24 dev eth1]
    e2:
      group: members
      env:
        {
          ETCD_NAME: e2,
          ETCD_INITIAL_ADVERTISE_PEER_URLS: 'http://10.0.0.2:2380',
          ETCD_ADVERTISE_CLIENT_URLS: 'http://10.0.0.2:2379',
        }
      exec: [ip address add 10.0.0.2/24 dev eth1]
    e3:
      group: members
      env:
        {
          ETCD_NAME: e3,
          ETCD_INITIAL_ADVERTISE_PEER_URLS: 'http://10.0.0.3:2380',
          ETCD_ADVERTISE_CLIENT_URLS: 'http://10.0.0.3:2379',
        }
      exec: [ip address add 10.0.0.3/24 dev eth1]
    client:
      image: chaos/linux
      binds: [client.py:/client.py]
      cmd: python3 /client.py
      exec: [ip address add 10.0.0.10/24 dev eth1]
    sw: { image: chaos/bridge }
  links:
    - endpoints: [e1:eth1, sw:eth1]
    - endpoints: [e2:eth1, sw:eth2]
    - endpoints: [e3:eth1, sw:eth3]
    - endpoints: [client:eth1, sw:eth4]
