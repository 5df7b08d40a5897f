"""Orders the sites for each client network by their latest round-trip time, and writes the order as a gdnsd nets file.

A site that stops reporting keeps its last round-trip time, so only gdnsd's health check takes a site out of service.
"""

import os, re, socket

SITES = {"10.1.0.10": "a", "10.2.0.10": "b"}

reports = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
reports.bind(("", 9000))
rtts = {}
written = ""
while True:
    line, (sender, _) = reports.recvfrom(1500)
    reply = re.search(r"from (\d+\.\d+\.\d+)\.\d+: .* time=([\d.]+) ms", line.decode())
    if not reply:
        continue
    rtts.setdefault(f"{reply[1]}.0/24", {})[SITES[sender]] = float(reply[2])
    nets = "".join(
        f"{network} => [ {', '.join(sorted(rtt, key=rtt.get))} ]\n" for network, rtt in rtts.items() if len(rtt) == len(SITES)
    )
    if nets != written:
        print(rtts, flush=True)
        with open("/run/rtt.draft", "w") as file:
            file.write(nets)
        os.replace("/run/rtt.draft", "/run/rtt.nets")
        written = nets
