# Runs typical network configuration commands in a node, and prints whether the kernel accepted each one.
try() {
  if "$@" >/dev/null; then echo "done: $*"; else echo "refused: $*"; fi
}
try ps -ef
for mode in gre ipip sit; do
  try ip tunnel add $mode-a mode $mode local 192.0.2.1 remote 192.0.2.2
  try ip tunnel add $mode-b mode $mode local 192.0.2.1 remote 192.0.2.3
done
try ip -6 tunnel add ip6-a mode ip6ip6 local 2001:db8::1 remote 2001:db8::2
try ip -6 tunnel add ip6gre-a mode ip6gre local 2001:db8::1 remote 2001:db8::2
for discipline in sfq codel pie drr; do
  try tc qdisc replace dev eth1 root $discipline
done
try tc qdisc replace dev eth1 root ets bands 2
try ip -6 route add 2001:db8:1::/48 encap seg6 mode encap segs 2001:db8::9 dev eth1
try iptables -A INPUT -p tcp -m hashlimit --hashlimit-above 9/s --hashlimit-name x -m recent --set -j NFQUEUE
try iptables -t mangle -A PREROUTING -m policy --dir in --pol none -j DSCP --set-dscp 10
# Enable IPv6 multicast routing as pim6d does: MRT6_INIT, MRT6_PIM.
try python3 -c 'import socket
s = socket.socket(socket.AF_INET6, socket.SOCK_RAW, socket.IPPROTO_ICMPV6)
for option in (200, 208): s.setsockopt(socket.IPPROTO_IPV6, option, 1)'
