set -e
mkdir -p /run/openvswitch
ovsdb-tool create /run/openvswitch/conf.db
ovsdb-server /run/openvswitch/conf.db --remote=punix:/run/openvswitch/db.sock --pidfile --detach -vsyslog:off
ovs-vsctl --no-wait init -- add-br br0 -- set bridge br0 rstp_enable=true "other_config:rstp-priority=$PRIORITY"
ovs-vswitchd --pidfile -vsyslog:off -vconsole:info &
# The ports are added one by one, so they get the RSTP port numbers 1, 2 and 3. The best link is added last.
ovs-vsctl add-port br0 host -- set port host other_config:rstp-port-admin-edge=true
ovs-vsctl add-port br0 p2 -- set port p2 other_config:rstp-path-cost=20000
ovs-vsctl add-port br0 p1
wait
