# Each node except the client runs a program that exits by itself, in a different way.
name: crashes
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    command:
      cmd: sh -c 'sleep 8; echo no database >&2; exit 3'
    restarted:
      cmd: sh -c '[ -e /tmp/ran ] || { touch /tmp/ran; exec sleep 600; }; sleep 2; echo stale lock; exit 4'
    finished:
      cmd: sh -c 'sleep 8; echo all done'
    allowed:
      cmd: sh -c 'sleep 8; exit 5'
    background:
      exec:
        - sh -c '(sleep 8; echo lost my peer; exit 6) &'
        - sh -c 'sleep 7 >/dev/null 2>&1 &'
    supervisor:
      cmd: sh -c 'bash -c "sleep 8; kill -SEGV \$$\$$"; bash -c "sleep 2; exit 1"; exec sleep 600'
    replaced:
      cmd: sh -c '(sleep 8; echo lost my peer; exit 7) & exec timeout 600 sleep 600'
    shutdown:
      cmd: bash -c 'trap "kill -SEGV \$$\$$" TERM; while :; do sleep 1; done'
    client: {}
  links: [{ endpoints: [command:eth1, client:eth1] }]
