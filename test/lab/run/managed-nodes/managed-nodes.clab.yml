name: managed-nodes
topology:
  defaults:
    kind: linux
    image: chaos/linux
    config: { vars: { chaos: { addresses: auto } } }
    restart-policy: on-failure
  nodes:
    a: { cmd: sh /server.sh, binds: [server.sh:/server.sh] }
    # Without binds, nothing else creates this node's root file system when it boots again.
    b: { cmd: "sh -c 'ip -br address show eth1; getent hosts a; exec ping -O web'" }
    web: { image: chaos/nginx, restart-policy: always }
    loop: { cmd: "sh -c 'echo broken; exit 3'" }
    job: { cmd: getent hosts web, binds: [hosts:/etc/hosts] }
    sw: { kind: bridge }
  links:
    - endpoints: [a:eth1, sw:p1]
    - { endpoints: [b:eth1, sw:p2], ipv6: ['fd00::2/64'] }
    - endpoints: [web:eth1, sw:p3]
    - endpoints: [loop:eth1, sw:p4]
