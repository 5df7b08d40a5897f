set -e
ip address add "10.0.0.$ID/24" dev eth1
ip address add "10.255.0.$ID/32" dev lo
mkdir -p /run/bird
echo "router id 10.255.0.$ID; define PRIORITY = $PRIORITY; define SCAN_TIME = $SCAN_TIME;" >/run/bird/node.conf
bird -f
# "birdc graceful restart" has ended the first process.
exec bird -f -R
