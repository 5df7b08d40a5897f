name: custom-behaviors
topology:
  defaults: { kind: linux, image: chaos/linux, binds: [file-client.py:/client.py] }
  nodes:
    c: { exec: [ip address add 10.0.1.1/24 dev eth1] }
    rebooted: { exec: [ip address add 10.0.1.2/24 dev eth1] }
  links:
    - endpoints: [c:eth1, rebooted:eth1]
