set -e
if [ ! -e /run/configured ]; then
  for n in 1 2 3; do ip address add "10.0.$n.$ID/24" dev "eth$n"; done
  ip address add "fd00:1::$ID/64" dev eth1
  if grep -q vlan10 /etc/keepalived/keepalived.conf; then sh /vlan.sh; fi
  touch /run/configured
fi
exec keepalived --dont-fork --log-console --log-detail --no-syslog --config-id "r$ID"
