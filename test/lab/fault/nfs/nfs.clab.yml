name: nfs
topology:
  defaults:
    kind: linux
    image: chaos/linux
    # The same packages as in labs/wan-storage, so that both labs use one image.
    config:
      vars:
        chaos:
          addresses: auto
          packages: [e2fsprogs, nbd-client, nbd-server, nfs-kernel-server]
  nodes:
    server:
      config: { vars: { chaos: { disks: [/srv] } } }
      exec:
        - mount -t nfsd nfsd /proc/fs/nfsd
        - exportfs -o rw,no_root_squash,fsid=0 *:/srv
        - rpc.mountd --no-nfs-version 3
        - rpc.nfsd --no-nfs-version 3 --grace-time 10 2
    client:
      exec: ['mount -t nfs -o vers=4.1,hard server:/ /mnt']
      stages: { configure: { wait-for: [{ node: server, stage: configure }] } }
  links:
    - endpoints: [client:eth1, server:eth1]
