# One node runs an unmodified image that has no built-in replacement.
name: foreign
topology:
  nodes:
    theirs:
      kind: linux
      image: acme/appliance:7
      exec: [ip address add 10.0.0.1/24 dev eth1]
    told:
      kind: linux
      image: acme/appliance:7
      cmd: sh -c 'echo told >/var/tmp/started; exec sleep infinity'
      image-pull-policy: Never
    ours:
      kind: linux
      image: linux
      exec: [ip address add 10.0.0.2/24 dev eth1]
  links:
    - endpoints: [theirs:eth1, ours:eth1]
