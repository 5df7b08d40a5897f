"""Sends a burst of UDP flows to the other host in each round, and counts the packets that arrive from it.

Usage: send-flows.py ROUNDS ROUND_SECONDS FLOWS IPV4 IPV6 [VRF]
Prints the counts for IPv4 and IPv6 by round.
"""
import select
import socket
import sys
import time

PORT = 7000
start = time.monotonic()
rounds, period, flows = map(int, sys.argv[1:4])
targets = sys.argv[4:6]
vrf = sys.argv[6:]
families = [socket.AF_INET, socket.AF_INET6]


def open_socket(family, address, port):
    udp = socket.socket(family, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    if family == socket.AF_INET6:
        udp.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 1)
    if vrf:
        udp.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, vrf[0].encode())
    if address:
        udp.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
    udp.bind((address, port))
    return udp


def receive_until(deadline):
    while (remaining := deadline - time.monotonic()) > 0:
        for udp in select.select(receivers, [], [], remaining)[0]:
            try:
                while True:
                    number, flow = udp.recv(2)
                    arrived[receivers.index(udp)][number].add(flow)
            except BlockingIOError:
                pass


receivers = [open_socket(family, "", PORT) for family in families]
# Each flow has its own source address, because the kernel hashes without ports after a route into a VRF.
senders = [
    [open_socket(family, f"{network}{flow + 1}", 0) for flow in range(flows)]
    for family, network in zip(families, ["10.200.0.", "fd00:200::"])
]
# A flooded or copied packet may arrive twice.
arrived = [[set() for _ in range(rounds)] for _ in families]
for number in range(rounds):
    # The other host must be listening before the first burst.
    receive_until(start + (number + 1) * period)
    for target, sockets in zip(targets, senders):
        for flow, udp in enumerate(sockets):
            try:
                udp.sendto(bytes([number, flow]), (target, PORT))
            except OSError:
                pass  # Without a route the packet is lost, which the count shows.
receive_until(start + (rounds + 1) * period)
print([[len(each) for each in family] for family in arrived])
