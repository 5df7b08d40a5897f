set -e
mkdir -p /run/openvswitch
cd /run/openvswitch
[ -e conf.db ] || ovsdb-tool create conf.db
ovsdb-server "$PWD/conf.db" --remote="punix:$PWD/db.sock" --pidfile --detach -vsyslog:off
ports=
for path in /sys/class/net/to?; do
  port=${path##*/}
  ports="$ports -- --may-exist add-port br0 $port -- set port $port other_config:rstp-port-auto-edge=${AUTO_EDGE:-true}"
done
ovs-vsctl --no-wait init -- --may-exist add-br br0 \
  -- set bridge br0 rstp_enable=true "other_config:rstp-priority=$((ID * 4096))" "other_config:hwaddr=02:00:00:00:00:0$ID" \
  $ports -- --may-exist add-port br0 host -- set port host other_config:rstp-port-admin-edge=true
exec ovs-vswitchd --pidfile -vsyslog:off -vconsole:info
