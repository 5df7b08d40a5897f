name: files
topology:
  defaults:
    kind: linux
    image: chaos/linux
    binds: [seed:/data, write-files.sh:/write-files.sh, read-files.sh:/read-files.sh]
    config:
      vars:
        chaos:
          # In the image, /var/mail belongs to the group mail, and /etc/skel has files.
          disks: [{ path: /data, size: 32MiB }, /var/mail, /etc/skel, /tmp/app/]
  nodes:
    a: {}
    b: {}
    # No power failure hits this node, so its disks are not block devices.
    plain: {}
  links:
    - endpoints: [a:eth1, b:eth1]
