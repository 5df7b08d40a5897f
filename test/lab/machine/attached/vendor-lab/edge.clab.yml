# The vendor images are stand-ins that `prepareVendorLab` builds. containerlab treats them as it treats the real ones.
name: edge
mgmt: { network: edge-mgmt, ipv4-subnet: 172.29.7.0/24 }
topology:
  nodes:
    r1:
      kind: juniper_crpd
      image: crpd:stand-in
      startup-config: r1.conf
      mgmt-ipv4: 172.29.7.11
      # Like a vendor's system, the node is unhealthy until it has applied its configuration.
      cmd: sh -c 'sleep ${BOOT_S:=2}; sh /config/juniper.conf && touch /booted; exec sleep infinity'
      healthcheck: { test: [CMD, test, -e, /booted], interval: 1, retries: 1 }
    h1:
      kind: linux
      image: chaos/linux
      cmd: sleep infinity
      exec: [ip address add 10.0.1.2/24 dev eth1]
    monitor: { kind: linux, image: monitor-that-is-missing }
    lan: { kind: bridge }
  links:
    - endpoints: ['r1:eth1', 'h1:eth1']
    - endpoints: ['r1:eth2', 'lan:lan-r1']
    - endpoints: ['h1:eth2', 'host:to-h1']
    - endpoints: ['monitor:eth1', 'lan:lan-monitor']
