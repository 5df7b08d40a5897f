name: sync
about: Cuts the power of one node after another node has synced its own disk, and after it has synced all disks.
lab: files.clab.yml
timeline:
  - { id: own-disk, at: 0s, act: { as: b, argv: [sh, -c, 'sync -f /data; sync /data/seeded'] } }
  - { id: after-own-disk, at: 1s, for: 1s, node-stop: { node: a, unsynced: lose } }
  - { id: all-disks, at: 3s, act: { as: plain, argv: [sync] } }
  - { id: after-all-disks, at: 30s, for: 1s, node-stop: { node: a, unsynced: lose } }
  - { id: much-later, at: 41s, for: 1s, node-stop: { node: [a, b], unsynced: lose } }
recovery: 1s
