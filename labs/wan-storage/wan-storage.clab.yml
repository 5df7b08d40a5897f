# Five clients mount a volume from a storage server at another site, each with other options (see mount.sh). The NFS
# client, the NFS server and the NBD client are those of the kernel.
#
#   nfs4-hard, nfs4-soft --+
#   nfs3-soft -------------+-- switch ==== wan ==== storage
#   nbd, nbd-timeout ------+
name: wan-storage

topology:
  defaults:
    kind: linux
    image: chaos/linux
    config:
      vars:
        chaos:
          addresses: auto
          packages: [e2fsprogs, nbd-client, nbd-server, nfs-kernel-server]
  groups:
    clients:
      labels: { site: a, role: client }
      binds: [mount.sh:/mount.sh, client.py:/client.py]
      env: { TIMEOUT: '${TIMEOUT:=10}' }
      exec: [sh /mount.sh]
      stages: { configure: { wait-for: [{ node: storage, stage: configure }] } }

  nodes:
    nfs4-hard: { group: clients }
    nfs4-soft: { group: clients }
    nfs3-soft: { group: clients }
    nbd: { group: clients }
    nbd-timeout: { group: clients }
    switch: { kind: bridge, labels: { site: a }, config: { vars: { chaos: { packages: [] } } } }
    storage:
      labels: { site: b }
      # The kernel cannot export a node's root file system, but it can export a disk.
      config: { vars: { chaos: { disks: [/srv] } } }
      binds:
        - serve.sh:/serve.sh
        - read-volume.sh:/read-volume.sh
        - nbd-server.conf:/etc/nbd-server/config
      env: { LEASE: '${LEASE:=90}' }
      exec: [sh /serve.sh]
      # The ledger's final read comes here, so that no client cache can hide a lost record.
      cmd: socat TCP-LISTEN:7000,fork 'EXEC:sh /read-volume.sh'

  links:
    - endpoints: [nfs4-hard:eth1, switch:p1]
    - endpoints: [nfs4-soft:eth1, switch:p2]
    - endpoints: [nfs3-soft:eth1, switch:p3]
    - endpoints: [nbd:eth1, switch:p4]
    - endpoints: [nbd-timeout:eth1, switch:p5]
    - endpoints: [switch:p6, storage:eth1]
      vars: { chaos: { name: wan, rate: 1gbit } }
