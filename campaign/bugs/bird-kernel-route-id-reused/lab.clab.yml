# One BIRD router with a static route through its neighbor.
name: bird-static
topology:
  defaults: { kind: linux }
  nodes:
    r1:
      image: ${IMAGE:=campaign/bird}
      cmd: sh -c 'ip address add 10.0.0.1/24 dev eth1 && mkdir -p /run/bird && exec bird -f'
      binds: [bird.conf:/etc/bird/bird.conf:ro]
    r2:
      {
        image: chaos/linux,
        exec: [ip address add 10.0.0.2/24 dev eth1, ip address add 10.9.0.1/32 dev lo],
      }
  links:
    - endpoints: [r1:eth1, r2:eth1]
