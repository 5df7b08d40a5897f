ip address add "10.0.0.$ID/24" dev eth1
cd /var/lib/valkey
# Both programs rewrite their configuration, so it is on the disk.
if [ ! -e sentinel.conf ]; then
  cp /etc/lab.conf server.conf
  [ "$ID" = 1 ] || echo 'replicaof 10.0.0.1 6379' >>server.conf
  printf 'sentinel %s\n' 'monitor lab 10.0.0.1 6379 2' 'down-after-milliseconds lab 4000' 'failover-timeout lab 15000' >sentinel.conf
  echo 'set-proc-title no' >>sentinel.conf
  sync
fi
valkey-server /var/lib/valkey/server.conf &
exec valkey-sentinel /var/lib/valkey/sentinel.conf
