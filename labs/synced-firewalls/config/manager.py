"""The management API of one firewall. It edits the policy files, loads them, and runs csync2 after each change.

POST /added/admin-a-7    adds the rule "new admin-a-7"
POST /removed/admin-a-7  removes the rule "old admin-a-7", which is in the initial policy
GET  /added/admin-a      lists this administrator's new rules that are loaded in the kernel
GET  /removed/admin-a    lists this administrator's old rules that are not loaded in the kernel
GET  /status             returns a checksum of the loaded rules, and the number of changes that this firewall accepted
"""

import json, os, re, socketserver, subprocess, threading, zlib
from http.server import BaseHTTPRequestHandler
from pathlib import Path

from nftables import Nftables

POLICY = Path("/etc/policy")
ONE_FILE = {"one-file": True, "file-per-rule": False}[os.environ["LAYOUT"]]
SOURCES = {"admin-a": "10.1.0.0/16", "admin-b": "10.2.0.0/16"}
OLD_RULES = [f"{admin}-{number}" for admin in SOURCES for number in range(1, 31)]
RETRY_SECONDS = 5

nftables = Nftables()
changed = threading.Event()
accepted = {"added": 0, "removed": 0}


def nft(command):
    code, output, error = nftables.cmd(command)
    if code != 0:
        raise RuntimeError(error)
    return output


def edit(age, name, present):
    """Adds a rule to its file or removes it. Removing a rule that does not exist raises an error."""
    admin, number = name.rsplit("-", 1)
    port = {"old": 1000, "new": 20000}[age] + int(number)
    rule = f'ip saddr {SOURCES[admin]} tcp dport {port} accept comment "{age} {name}"\n'
    path = POLICY / ("all.nft" if ONE_FILE else f"{age}-{name}.nft")
    rules = path.read_text().splitlines(keepends=True) if path.exists() else []
    if present:
        rules.append(rule)
    else:
        rules.remove(rule)
    if rules:
        # csync2 and nft must never read half a file.
        (POLICY / ".draft").write_text("".join(rules))
        (POLICY / ".draft").replace(path)
    else:
        path.unlink()


def loaded(age):
    return re.findall(f'comment "{age} (.+)"', nft("list chain inet filter forward"))


class Api(BaseHTTPRequestHandler):
    timeout = 1

    def do_POST(self):
        _, change, name = self.path.split("/")
        age, present = {"added": ("new", True), "removed": ("old", False)}[change]
        edit(age, name, present)
        nft('include "/etc/policy.nft"')
        accepted[change] += 1
        print(self.log_date_time_string(), change, name, flush=True)
        changed.set()
        self.reply("")

    def do_GET(self):
        if self.path == "/status":
            checksum = zlib.crc32(nft("list chain inet filter forward").encode())
            return self.reply(json.dumps({"checksum": f"{checksum:08x}", **accepted}))
        _, change, admin = self.path.split("/")
        names = loaded("new") if change == "added" else sorted(set(OLD_RULES) - set(loaded("old")))
        self.reply("".join(f"{name}\n" for name in names if name.startswith(admin)))

    def reply(self, text):
        self.wfile.write(f"HTTP/1.0 200 OK\r\nContent-Length: {len(text)}\r\n\r\n{text}".encode())


def synchronize():
    """Pushes each change to the other firewall, and repeats the push until csync2 reports no error."""
    failed = False
    while True:
        changed.wait(RETRY_SECONDS if failed else None)
        changed.clear()
        failed = subprocess.run(["csync2", "-x"]).returncode != 0


for name in OLD_RULES:
    edit("old", name, True)
nft('include "/etc/policy.nft"')
# Both firewalls start with the same files, so csync2 records them as synchronized.
subprocess.run(["csync2", "-cIr", POLICY], check=True)
subprocess.Popen(["csync2", "-ii"])
threading.Thread(target=synchronize, daemon=True).start()
socketserver.TCPServer(("", 8080), Api).serve_forever()
