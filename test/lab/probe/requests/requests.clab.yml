# A client, and a server that serves HTTP/1.1 on port 8080 and answers PING on port 7000.
name: requests
topology:
  nodes:
    client:
      kind: linux
      image: alpine
      exec:
        [
          ip addr add 10.0.0.1/24 dev eth1,
          ip addr add 2001:db8::1/64 dev eth1,
          ip addr add 192.0.2.1/32 dev lo,
        ]
    server:
      kind: linux
      image: alpine
      binds: ['serve.pl:/serve.pl']
      exec:
        - ip addr add 10.0.0.2/24 dev eth1
        - ip addr add 2001:db8::2/64 dev eth1
        - ip route add 192.0.2.1/32 via 10.0.0.1
        - sh -c 'perl /serve.pl >/dev/null 2>&1 &'
  links:
    - endpoints: ['client:eth1', 'server:eth1']
