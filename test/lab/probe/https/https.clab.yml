# HAProxy serves HTTPS. The test creates the certificates in tls/.
name: https
topology:
  defaults: { kind: linux }
  nodes:
    client:
      image: chaos/linux
      binds: [tls:/tls:ro]
      exec: [ip address add 10.0.0.1/24 dev eth1]
    server:
      image: chaos/haproxy
      binds: [tls:/tls:ro, haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro]
      exec: [ip address add 10.0.0.2/24 dev eth1]
  links:
    - { endpoints: [client:eth1, server:eth1] }
