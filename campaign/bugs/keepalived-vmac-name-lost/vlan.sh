set -e
ip link add vlan10 link eth1 type vlan id 10
ip address add 10.0.10.1/24 dev vlan10
ip link set vlan10 up
