# Requests take the link `main`, until a timer moves their route to `spare`. Answers always take `spare`.
name: two-paths

topology:
  defaults:
    kind: linux
    image: chaos/linux
  nodes:
    client:
      exec:
        - ip address add 10.0.1.1/24 dev eth1
        - ip address add 10.0.2.1/24 dev eth2
        - ip address add 10.9.0.1/32 dev lo
        - ip route add 10.9.0.2 via 10.0.1.2 src 10.9.0.1 metric 2
    server:
      binds: [server.py:/server.py]
      cmd: python3 /server.py
      exec:
        - ip address add 10.0.1.2/24 dev eth1
        - ip address add 10.0.2.2/24 dev eth2
        - ip address add 10.9.0.2/32 dev lo
        - ip route add 10.9.0.1 via 10.0.2.1
        - dnsmasq --no-resolv --user=root --address=/app.test/10.9.0.2

  links:
    - { endpoints: [client:eth1, server:eth1], vars: { chaos: { name: main } } }
    - { endpoints: [client:eth2, server:eth2], vars: { chaos: { name: spare } } }
