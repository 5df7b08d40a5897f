# Three Patroni members, one etcd server and a client on one switch.
name: patroni
topology:
  defaults: { kind: linux }
  groups:
    members:
      image: campaign/patroni
      labels: { role: member }
      config: { vars: { chaos: { disks: [/var/lib/patroni] } } }
      binds: [start.sh:/start.sh, patroni.yml:/etc/patroni.yml]
      env:
        {
          MODE: '${MODE:=on}',
          FAILSAFE: '${FAILSAFE:=false}',
          CHECK_TIMELINE: '${CHECK_TIMELINE:=false}',
          DCS_API: '${DCS_API:=etcd3}',
        }
      cmd: sh /start.sh
      restart-policy: on-failure
  nodes:
    p1: { group: members, env: { ID: '1' } }
    p2: { group: members, env: { ID: '2' } }
    p3: { group: members, env: { ID: '3' } }
    dcs:
      image: chaos/etcd
      env:
        ETCD_INITIAL_CLUSTER: dcs=http://10.0.0.9:2380
        ETCD_ENABLE_V2: 'true'
        ETCD_HEARTBEAT_INTERVAL: '500'
        ETCD_ELECTION_TIMEOUT: '2500'
      exec: [ip address add 10.0.0.9/24 dev eth1]
    client: { image: chaos/linux, exec: [ip address add 10.0.0.10/24 dev eth1] }
    sw: { image: chaos/bridge }
  links:
    - endpoints: [p1:eth1, sw:eth1]
    - endpoints: [p2:eth1, sw:eth2]
    - endpoints: [p3:eth1, sw:eth3]
    - endpoints: [dcs:eth1, sw:eth4]
    - endpoints: [client:eth1, sw:eth5]
