# A sentinel, and Redis servers that listen only on IPv6. One of the servers is in a node that also has IPv4.
name: ipv6-stores

topology:
  defaults:
    kind: linux
    image: chaos/redis
  nodes:
    master:
      env: { REDIS_SETTINGS: 'bind ::*; repl-diskless-sync-delay 0' }
      exec: [ip address add 10.0.0.1/24 dev eth1, 'ip address add fd00::1/64 dev eth1 nodad']
    replica:
      env:
        REDIS_SETTINGS: 'bind fd00::2'
        REDIS_FOLLOWS: '[fd00::1]:6379'
        SENTINEL_WATCHES: 'FD00:0::1'
        SENTINEL_QUORUM: 1
      exec: ['ip address add fd00::2/64 dev eth1 nodad']
  links:
    - endpoints: [master:eth1, replica:eth1]
