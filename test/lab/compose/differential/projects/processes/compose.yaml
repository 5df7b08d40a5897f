x-server: &server
  image: acme/server:1
  network_mode: none
  healthcheck: { disable: true }
services:
  image-defaults: *server
  command-string:
    <<: *server
    command: a 'b c' "d $$e" f\ g && h
  command-empty:
    <<: *server
    command: []
  entrypoint-only:
    <<: *server
    entrypoint: entry own
  entrypoint-empty:
    <<: *server
    entrypoint: ''
    command: [entry, from-command]
  entrypoint-empty-list:
    <<: *server
    entrypoint: []
    command: [entry, from-command]
  entrypoint-and-empty-command:
    <<: *server
    entrypoint: [entry]
    command: []
  root:
    <<: *server
    user: root
    working_dir: /
    environment:
      {
        HOME: /elsewhere,
        HOSTNAME: other,
        EMPTY: '',
        UNSET: null,
        NUMBER: 1.50,
        PATH: /bin,
        a.b-c: d,
      }
  unknown-user:
    <<: *server
    user: '1234'
    working_dir: /made/for/me
    environment: { THEN: files /made }
  user-and-group:
    <<: *server
    user: box:root
    group_add: [staff, 70]
    cap_add: [SYS_ADMIN]
  terminal:
    <<: *server
    tty: true
    stdin_open: true
  open-stdin:
    <<: *server
    stdin_open: true
  with-init:
    <<: *server
    init: true
  no-capabilities:
    <<: *server
    user: '0'
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ['no-new-privileges:true']
    environment: { THEN: try chown chown 1 /srv/page }
  privileged:
    <<: *server
    user: '0'
    privileged: true
    environment: { THEN: try sysctl sysctl -w net.ipv4.ip_default_ttl=9 }
  plain-root:
    <<: *server
    user: '0'
    environment:
      THEN:
        try sysctl sysctl -w net.ipv4.ip_default_ttl=9; try link ip link set lo mtu 1000; try mount mount -t tmpfs x /srv;
        try hostname-change hostname x; try devices ls /dev; try dockerenv ls /.dockerenv
  limits:
    image: acme/server:1
    healthcheck: { disable: true }
    ulimits: { nproc: 500, memlock: -1, core: 0, nofile: { soft: 100, hard: 200 } }
    sysctls: { net.core.somaxconn: 77, kernel.shmmni: 99 }
    environment:
      THEN:
        sysctls net/core/somaxconn kernel/shmmni net/ipv4/ip_unprivileged_port_start net/ipv4/ping_group_range
        net/ipv4/ip_forward net/ipv6/conf/eth0/disable_ipv6 net/ipv6/conf/lo/disable_ipv6; try low-port httpd -p 80 -h /www;
        try limit.processes grep processes /proc/self/limits
