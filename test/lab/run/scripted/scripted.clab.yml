name: scripted
prefix: my
topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    left: { labels: { role: host } }
    right: { labels: { role: host } }
    monitor: {}
  links:
    - endpoints: [left:eth1, right:eth1]
    - endpoints: [right:eth2, monitor:eth1]
