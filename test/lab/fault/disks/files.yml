name: files
about: Writes files with and without fsync, and reads them after power failures and other stops.
lab: files.clab.yml
timeline:
  - id: initial
    at: 0s
    act:
      { as: a, argv: [sh, -c, 'stat -c "%U:%G %a" /var/mail; ls -A /etc/skel; cat /data/seeded'] }
  - id: edit
    at: 500ms
    act:
      {
        as: a,
        argv:
          [
            sh,
            -c,
            'echo edited | tee /data/seeded /tmp/app/file /var/tmp/file; sync -f /data /tmp/app',
          ],
      }
  - { id: write-a, at: 1s, act: { as: a, argv: [sh, /write-files.sh, first] } }
  - { id: write-b, at: 1s, act: { as: b, argv: [sh, /write-files.sh, first] } }
  - { id: write-plain, at: 1s, act: { as: plain, argv: [sh, /write-files.sh, first] } }
  - { id: failure, at: 2s, for: 1s, node-stop: { node: [a, b], unsynced: lose } }
  - { id: plain-full, at: 1500ms, for: 1s, disk-full: { node: plain, path: /data } }
  - { id: plain-stop, at: 2s, for: 1s, node-stop: { node: plain, unsynced: keep } }
  - { id: read-a, at: 4s, act: { as: a, argv: [sh, /read-files.sh, first] } }
  - { id: read-b, at: 4s, act: { as: b, argv: [sh, /read-files.sh, first] } }
  - { id: read-plain, at: 4s, act: { as: plain, argv: [sh, /read-files.sh, first] } }
  - { id: plain-has-space, at: 4500ms, act: { as: plain, argv: [sh, /write-files.sh, second] } }
  - id: read-edits
    at: 4s
    act: { as: a, argv: [sh, -c, 'cat /data/seeded /tmp/app/file; ls /var/tmp'] }

  - { id: write-kept, at: 5s, act: { as: a, argv: [sh, /write-files.sh, kept] } }
  - { id: stop, at: 6s, for: 500ms, node-stop: { node: a, unsynced: keep } }
  - { id: failure-after-stop, at: 7s, for: 500ms, node-stop: { node: a, unsynced: lose } }
  - { id: read-kept, at: 8s, act: { as: a, argv: [sh, /read-files.sh, kept] } }

  - { id: write-again, at: 9s, act: { as: a, argv: [sh, /write-files.sh, again] } }
  - { id: pause, at: 9500ms, for: 1s, node-pause: { node: a } }
  - { id: failure-again, at: 10s, for: 1s, node-stop: { node: a, unsynced: lose } }
  - { id: read-again, at: 12s, act: { as: a, argv: [sh, /read-files.sh, again] } }

  - { id: full, at: 13s, for: 4s, disk-full: { node: a, path: /data } }
  - { id: write-full, at: 13500ms, act: { as: a, rc: 1, argv: [cp, /bin/bash, /data] } }
  - { id: failure-full, at: 14s, for: 1s, node-stop: { node: a, unsynced: lose } }
  - { id: write-still-full, at: 16s, act: { as: a, rc: 1, argv: [cp, /bin/bash, /data] } }
  - { id: write-with-space, at: 18s, act: { as: a, argv: [cp, /bin/bash, /data] } }
  - id: write-too-much
    at: 18s
    act: { as: b, rc: 1, argv: [dd, if=/dev/zero, of=/data/large, bs=1M, count=32] }

  - { id: write-early, at: 19s, act: { as: a, argv: [sh, /write-files.sh, early] } }
  - { id: late-failure, at: 60s, for: 1s, node-stop: { node: a, unsynced: lose } }
  - { id: read-early, at: 62s, act: { as: a, argv: [sh, /read-files.sh, early] } }
recovery: 1s
