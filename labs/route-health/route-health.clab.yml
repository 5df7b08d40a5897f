# Route health injection: a load balancer announces a service's address by BGP while its health check passes.
#
#            users
#            router            prefers site A
#       lb-a        lb-b       keepalived runs health checks and balances load (IPVS); FRR announces loopback addresses
#       web-a       web-b      nginx
#
# The service has four addresses with different policies (config/keepalived.conf), so that all are tested with the same faults.
name: route-health

topology:
  defaults:
    kind: linux
  groups:
    balancers:
      # This image has both FRR and keepalived.
      image: chaos/firewall
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/__clabNodeName__.frr.conf:/etc/frr/frr.conf:ro
        - config/keepalived.conf:/etc/keepalived/keepalived.conf:ro
      exec:
        # Accept packets for the covering prefix, even when none of its addresses is on the loopback.
        - ip route add local 198.51.100.0/24 dev lo
    servers:
      image: chaos/nginx

  nodes:
    users:
      image: chaos/linux
      labels: { role: client }
      exec: [ip address add 10.0.0.10/24 dev eth1, ip route replace default via 10.0.0.1]
    router:
      image: chaos/frr
      labels: { role: router }
      binds:
        - config/daemons:/etc/frr/daemons:ro
        - config/router.frr.conf:/etc/frr/frr.conf:ro
    lb-a:
      group: balancers
      labels: { site: a, role: balancer }
      env: { SERVER: 10.1.1.10 }
      exec: [ip address add 10.1.0.2/30 dev eth1, ip address add 10.1.1.1/24 dev eth2]
    web-a:
      group: servers
      labels: { site: a, role: server }
      exec: [ip address add 10.1.1.10/24 dev eth1, ip route replace default via 10.1.1.1]
    lb-b:
      group: balancers
      labels: { site: b, role: balancer }
      env: { SERVER: 10.2.1.10 }
      exec: [ip address add 10.2.0.2/30 dev eth1, ip address add 10.2.1.1/24 dev eth2]
    web-b:
      group: servers
      labels: { site: b, role: server }
      exec: [ip address add 10.2.1.10/24 dev eth1, ip route replace default via 10.2.1.1]

  links:
    - endpoints: [users:eth1, router:eth1]
    - endpoints: [router:eth2, lb-a:eth1]
    - endpoints: [router:eth3, lb-b:eth1]
    - endpoints: [lb-a:eth2, web-a:eth1]
      vars: { chaos: { name: backend-a } }
    - endpoints: [lb-b:eth2, web-b:eth1]
      vars: { chaos: { name: backend-b } }
