name: values
topology:
  defaults:
    kind: linux
    image: chaos/linux
    binds: [service.py:/service.py]
    cmd: python3 /service.py
    labels: { role: app }
  nodes:
    a: { exec: [ip address add 10.0.0.1/24 dev eth1] }
    b: { exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - endpoints: [a:eth1, b:eth1]
