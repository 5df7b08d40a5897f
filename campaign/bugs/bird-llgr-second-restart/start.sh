# The first start is a normal one. Each later start is a graceful restart.
set -e
if [ -e /run/bird/wait.conf ]; then exec bird -f -R; fi
mkdir -p /run/bird
echo "graceful restart wait $WAIT;" >/run/bird/wait.conf
ip address add "10.0.0.$ID/24" dev eth1
ip address add "10.$ID.0.1/32" dev lo
exec bird -f
