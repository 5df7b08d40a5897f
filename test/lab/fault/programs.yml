name: programs
lab: programs.clab.yml
timeline:
  - { id: as-service, at: 2s, for: 1s, kill: { node: main, service: cmd } }
  - { id: as-process, at: 4s, for: 1s, kill: { node: main, process: worker.sh } }
  - { id: skew, at: 6s, for: 4s, clock-skew: { node: main, service: cmd, ahead: 100h } }
  - { id: wrapped, at: 2s, for: 1s, kill: { node: wrapped, process: worker.sh } }
  - { id: siblings, at: 2s, for: 1s, kill: { node: siblings, process: worker.sh } }
  - { id: count-siblings, at: 6s, act: { as: siblings, argv: [pgrep, -cxf, sleep 601] } }
  - { id: background, at: 2s, for: 1s, kill: { node: background, process: worker.sh } }
  - { id: read-output-file, at: 6s, act: { as: background, argv: [grep, started, /tmp/out] } }
  - id: empty-argument
    at: 6s
    act:
      as: background
      argv:
        [
          sh,
          -c,
          'p=$$(pgrep -nx worker.sh -u 0); tr "\0" , </proc/$$p/cmdline; grep SigIgn /proc/$$p/status',
        ]
  - { id: titled, at: 2s, for: 1s, kill: { node: titled, process: redis-server } }
  - { id: titled-ping, at: 6s, act: { as: titled, argv: [redis-cli, -p, '7001', ping] } }
  - { id: detached, at: 2s, for: 1s, kill: { node: detached, process: redis-server } }
  - { id: detached-ping, at: 6s, act: { as: detached, argv: [redis-cli, -p, '7002', ping] } }
  - { id: bgpd, at: 2s, for: 1s, restart: { node: router, service: bgpd } }
  - { id: show-config, at: 6s, act: { as: router, argv: [vtysh, -c, show running-config bgpd] } }
  - { id: kill-zebra, at: 8s, act: { as: router, argv: [pkill, -KILL, zebra] } }
  - { id: reboot, at: 11s, for: 1s, node-stop: { node: background } }
recovery: 5s
