# Two load balancers with a floating address, on the same LAN as their clients and their server.
name: balancers

topology:
  defaults: { kind: linux }
  groups:
    balancers:
      image: keepalived
      config: { vars: { chaos: { packages: [haproxy] } } }
      binds: [keepalived.conf:/etc/keepalived/keepalived.conf, haproxy.cfg:/etc/haproxy/haproxy.cfg]

  nodes:
    lb-a:
      group: balancers
      env: { PRIORITY: 150 }
      exec: [ip address add 10.0.0.1/24 dev eth1]
    lb-b:
      group: balancers
      env: { PRIORITY: 100 }
      exec: [ip address add 10.0.0.2/24 dev eth1]
    web:
      image: nginx
      exec: [ip address add 10.0.0.3/24 dev eth1]
    users:
      image: linux
      exec: [ip address add 10.0.0.4/24 dev eth1]
    sw: { kind: bridge }

  links:
    - endpoints: [lb-a:eth1, sw:eth1]
    - endpoints: [lb-b:eth1, sw:eth2]
    - endpoints: [web:eth1, sw:eth3]
    - endpoints: [users:eth1, sw:eth4]
