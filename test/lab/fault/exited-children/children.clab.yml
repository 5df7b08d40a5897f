name: children
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    # Each child exits before a fault can reach it.
    busy: { cmd: "sh -c 'for i in 1 2 3; do while sleep 0.002; do :; done & done; wait'" }
    # sleep never waits for the child of the shell that it replaces.
    zombie: { cmd: "sh -c 'true & exec sleep infinity'" }
  links:
    - endpoints: [busy:eth1, zombie:eth1]
