name: programs
topology:
  defaults: { kind: linux, image: chaos/linux, binds: [worker.sh:/worker.sh] }
  nodes:
    # The program is the node's command, and runs as another user.
    main:
      cmd: setpriv --reuid 65534 --regid 65534 --groups 4,7 env ROLE=main /worker.sh
    # A shell wraps the program, and exits when the program exits.
    wrapped:
      cmd: sh -c 'echo wrapper; ROLE=wrapped /worker.sh; exit $$?'
    # The shell exits with the program and leaves its other program behind.
    siblings:
      cmd: sh -c 'sleep 601 & /worker.sh; exit $$?'
    background:
      exec:
        - sh -c 'cd /var && ROLE=file setpriv --reuid 65534 --regid 1 --groups 7 /worker.sh >>/tmp/out 2>&1 &'
        - sh -c 'ROLE=captured nohup /worker.sh "" &'
    # redis-server overwrites its command line with a process title.
    titled:
      image: chaos/redis
      cmd: redis-server --port 7001
    detached:
      image: chaos/redis
      cmd: sh
      exec: [redis-server --port 7002 --daemonize yes]
    router:
      image: chaos/frr
      binds: [programs.daemons:/etc/frr/daemons]
      exec:
        - vtysh -c configure -c 'router bgp 64999'
        - vtysh -c 'write memory'
  links: [{ endpoints: [main:eth1, wrapped:eth1] }]
