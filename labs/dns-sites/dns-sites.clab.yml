# DNS failover between two sites. gdnsd returns the address of site A while its health check passes, and site B otherwise.
#
#   users --.            .-- uplink-a -- web-a  10.1.0.10
#            internet ---
#   ns -----'            '-- uplink-b -- web-b  10.2.0.10
name: dns-sites

topology:
  defaults: { kind: linux, image: chaos/linux }
  nodes:
    users:
      labels: { role: client }
      exec:
        - ip address add 10.0.0.10/24 dev eth1
        - ip route replace default via 10.0.0.1
    internet:
      exec:
        - ip address add 10.0.0.1/24 dev eth1
        - ip address add 10.3.0.1/24 dev eth2
        - ip address add 10.1.0.1/24 dev eth3
        - ip address add 10.2.0.1/24 dev eth4
    ns:
      config: { vars: { chaos: { packages: [gdnsd] } } }
      binds:
        - config/gdnsd.conf:/etc/gdnsd/config
        - config/example.com.zone:/etc/gdnsd/example.com.zone
        - config/start-gdnsd.sh:/start-gdnsd.sh
      env: { TTL: '${TTL:=30}' }
      cmd: sh /start-gdnsd.sh
      exec:
        - ip address add 10.3.0.10/24 dev eth1
        - ip route replace default via 10.3.0.1
    web-a:
      image: chaos/nginx
      labels: { site: a }
      exec:
        - ip address add 10.1.0.10/24 dev eth1
        - ip route replace default via 10.1.0.1
    web-b:
      image: chaos/nginx
      labels: { site: b }
      exec:
        - ip address add 10.2.0.10/24 dev eth1
        - ip route replace default via 10.2.0.1

  links:
    - endpoints: [users:eth1, internet:eth1]
    - endpoints: [ns:eth1, internet:eth2]
    - endpoints: [web-a:eth1, internet:eth3]
      vars: { chaos: { name: uplink-a } }
    - endpoints: [web-b:eth1, internet:eth4]
      vars: { chaos: { name: uplink-b } }
