# A MariaDB primary and an asynchronous replica. The ledger must not depend on the servers' `autocommit`.
name: mariadb-replication
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    switch: { image: chaos/bridge }
    db-a:
      image: chaos/mariadb
      env: { MARIADB_SETTINGS: server_id=1;log_bin=binlog;autocommit=0 }
      exec: [ip address add 10.0.0.1/24 dev eth1]
    db-b:
      image: chaos/mariadb
      env: { MARIADB_SETTINGS: server_id=2;log_bin=binlog;read_only=1;autocommit=0 }
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - mariadb -e "change master to master_host='10.0.0.1', master_user='root', master_use_gtid=slave_pos, master_connect_retry=1; start slave"
    near: { exec: [ip address add 10.0.0.11/24 dev eth1] }
    far: { exec: [ip address add 10.0.0.12/24 dev eth1] }
  links:
    - endpoints: ['db-a:eth1', 'switch:eth1']
    - endpoints: ['db-b:eth1', 'switch:eth2']
    - endpoints: ['near:eth1', 'switch:eth3']
    - endpoints: ['far:eth1', 'switch:eth4']
