# Sets every supported node key, so that a command in the node can observe its effect.
name: keys
topology:
  defaults:
    kind: linux
    image: linux
  nodes:
    web:
      hostname: www
      mgmt-ipv4: 172.20.20.77
      entrypoint: python3
      cmd: -m http.server 8080 --directory /srv
      healthcheck:
        test: [CMD-SHELL, 'curl -sf http://127.0.0.1:8080/ >/dev/null']
        interval: 1
        retries: 30
      dns: { servers: [192.0.2.53], search: [lab.example], options: ['ndots:2'] }
      tmpfs: { /data: size=1m }
      shm-size: 32MiB
      memory: 64MB
      cpu: 0.5
      cpu-set: '0'
      exec: [ip address add 10.0.0.1/24 dev eth1]
    client:
      stages:
        configure:
          wait-for: [{ node: web, stage: healthy }]
      env: { FROM: client }
      env-files: [keys.env]
      labels: { site: east }
      sysctls: { net.ipv4.tcp_fin_timeout: 7 }
      exec:
        - ip address add 10.0.0.2/24 dev eth1
        - sh -c 'curl -s -o /dev/null -w "%{http_code}" http://10.0.0.1:8080/ >/tmp/code'
    guest:
      user: nobody
      cmd: sleep 4242
      exec: ["sh -c 'id -un >/tmp/owner'"]
    job:
      cmd: sh -c 'sleep 2; echo done >/tmp/done'
    delayed:
      startup-delay: 3
      binds: [keys.env:/etc/keys.env]
      stages:
        create:
          wait-for: [{ node: job, stage: exit }]
        configure:
          exec: [{ command: "sh -c 'cut -d. -f1 /proc/uptime >/tmp/stage-time'" }]
      exec: ["sh -c 'cut -d. -f1 /proc/uptime >/tmp/exec-time'"]
    shell:
      cmd: bash
      exec: ["sh -c 'echo up >/tmp/up'"]
    bad-cmd:
      cmd: /entrypoint-of-another-image.sh
    limited:
      privileged: false
      cap-add: [NET_ADMIN]
      devices: [/dev/kmsg]
      cgroupns-mode: host
      security-opts: ['no-new-privileges:true']
  links:
    - endpoints: ['web:eth1', 'client:eth1']
