name: can-fail
topology:
  defaults: { kind: linux, image: chaos/linux }
  groups:
    routers: { image: chaos/frr, binds: ['daemons:/etc/frr/daemons', 'frr.conf:/etc/frr/frr.conf'] }
  nodes:
    r1: { group: routers, exec: [ip address add 10.0.0.1/24 dev eth1] }
    r2: { group: routers, exec: [ip address add 10.0.0.2/24 dev eth1] }
    background:
      binds: [server.py:/server.py]
      cmd: sleep infinity
      exec: ["sh -c 'python3 /server.py &'"]
    redirected:
      binds: [server.py:/server.py]
      cmd: sh -c 'exec python3 /server.py >/run/server.log'
  links:
    - endpoints: [r1:eth1, r2:eth1]
    - endpoints: [background:eth1, redirected:eth1]
