name: stuck
lab: nfs.clab.yml
timeline:
  - { id: write, at: 0s, act: { as: client, argv: [sh, -c, 'echo hello >/mnt/file'] } }
  - { id: read, after: write, act: { as: server, argv: [cat, /srv/file] } }
  # The image layers are the only files in a node that come from the machine.
  - id: export-image
    after: read
    act: { as: server, argv: [exportfs, -o, fsid=1, '*:/usr'], rc: 1 }
  - { id: mounts, after: export-image, act: { as: server, argv: [cat, /proc/mounts] } }
  # The server never returns, so the run ends with a blocked writer and data that cannot be written back.
  - id: block
    after: mounts
    act:
      as: client
      argv: [sh, -c, 'exec >/dev/null 2>&1; (sleep 2; echo late) | dd of=/mnt/file conv=fsync &']
  - { id: unplug, after: block + 1s, act: { as: server, argv: [ip, link, set, eth1, down] } }
  - { id: state, after: unplug + 5s, act: { as: client, argv: [ps, -C, dd, -o, 'state='] } }
recovery: 1s
expect: []
