set -e
ip link add vlan10 link eth1 type vlan id 10
ip address add "10.0.10.$ID/24" dev vlan10
# A VLAN cannot be brought up while its parent is down.
ip link set vlan10 up || (while ! ip link set vlan10 up; do sleep 1; done) >/dev/null 2>&1 &
