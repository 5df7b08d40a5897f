name: output
topology:
  nodes:
    left:
      kind: linux
      image: linux
      binds: [print.sh:/print.sh:ro]
      cmd: sh /print.sh
      exec: [ip address add 10.0.0.1/24 dev eth1]
    right: { kind: linux, image: linux, exec: [ip address add 10.0.0.2/24 dev eth1] }
  links:
    - endpoints: [left:eth1, right:eth1]
