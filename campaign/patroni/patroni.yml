scope: lab
name: p@ID@
restapi: { listen: '0.0.0.0:8008', connect_address: '10.0.0.@ID@:8008' }
DCS_API: { hosts: ['10.0.0.9:2379'] }
bootstrap:
  dcs:
    ttl: 20
    loop_wait: 5
    retry_timeout: 7
    synchronous_mode: MODE
    synchronous_mode_strict: true
    failsafe_mode: FAILSAFE
    check_timeline: CHECK_TIMELINE
    postgresql:
      use_pg_rewind: true
      use_slots: true
      parameters:
        shared_buffers: 8MB
        max_connections: 100
        wal_keep_size: 32MB
        io_method: sync
        archive_mode: 'on'
        archive_command: 'true'
        max_parallel_maintenance_workers: 0
  initdb: [data-checksums, { wal-segsize: '1' }, { locale: C }]
postgresql:
  listen: '0.0.0.0:5432'
  connect_address: '10.0.0.@ID@:5432'
  data_dir: /var/lib/patroni/data
  bin_dir: /usr/lib/postgresql/18/bin
  pgpass: /run/postgresql/pgpass
  basebackup: { checkpoint: fast }
  authentication:
    superuser: { username: postgres, password: example }
    replication: { username: replicator, password: example }
  pg_hba:
    - local all all trust
    - host all all 0.0.0.0/0 trust
    - host replication all 0.0.0.0/0 trust
