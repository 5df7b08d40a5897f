set -eu
ip -batch - <<END
address add 10.0.0.$OWN/32 dev lo
address add 10.$OWN.0.1/30 dev eth2
route add 10.0.0.0/24 via 10.$OWN.0.2
link add br10 up type bridge
link set eth1 master br10
link add vx10 master br10 up type vxlan id 10 local 10.0.0.$OWN dstport 4789 nolearning
link add vx20 address 02:00:00:00:00:0$OWN up type vxlan id 20 local 10.0.0.$OWN dstport 4789 nolearning
address add $ADDRESS
neighbor add 10.0.0.$OTHER dev vx20 lladdr 02:00:00:00:00:0$OTHER nud noarp
route add $REMOTE via 10.0.0.$OTHER dev vx20 onlink
END
bridge fdb append 00:00:00:00:00:00 dev vx10 dst "10.0.0.$OTHER"
bridge fdb add "02:00:00:00:00:0$OTHER" dev vx20 dst "10.0.0.$OTHER"
