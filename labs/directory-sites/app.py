"""A web application that depends on a directory. python-ldap is a thin wrapper around OpenLDAP's libldap.

GET /page/NAME    makes lookups, one after the other. NAME is a key of PAGES.
GET /login/NAME   logs a user in. NAME is a key of CLIENTS.
"""

import os
import socket
import time
from functools import partial
from http.server import BaseHTTPRequestHandler
from queue import SimpleQueue
from socketserver import ThreadingTCPServer

import ldap

PRIMARY, REPLICA = "ldap://10.1.0.10", "ldap://10.2.0.10"
SERVER_NAMES = {"10.1.0.10": "primary", "10.2.0.10": "replica"}
BASE = "dc=example,dc=com"
USERS = 20


def log(line):
    """Writes a line in one piece, so that the lines of several threads do not mix."""
    os.write(1, f"{line}\n".encode())


def connect(uris, options=None):
    """Connects and binds as the service account. libldap tries the URIs in order."""
    connection = ldap.initialize(" ".join(uris))
    for option, value in (options or {}).items():
        connection.set_option(option, value)
    connection.simple_bind_s(f"uid=app,{BASE}", "app-password")
    return connection


def find_user(connection, number):
    """Returns the DN of a user. Raises an exception unless the search finds exactly one entry."""
    [(dn, _)] = connection.search_s(BASE, ldap.SCOPE_SUBTREE, f"(uid=user{number % USERS})", ["uid"])
    return dn


# Pages


def pooled_lookup(server, number):
    connection = pools[server].get()
    try:
        find_user(connection, number)
    finally:
        pools[server].put(connection)


def unpooled_lookup(number):
    connection = connect([PRIMARY])
    find_user(connection, number)
    connection.unbind_s()


def name_lookup(number):
    socket.getaddrinfo(f"host{number}.example.com", None, socket.AF_INET)


LOOKUPS, MANY = int(os.environ["LOOKUPS"]), int(os.environ["MANY"])
# The number of lookups of each page, and the function that makes one.
PAGES = {
    "pooled": (LOOKUPS, partial(pooled_lookup, PRIMARY)),
    "large": (MANY, partial(pooled_lookup, PRIMARY)),
    "unpooled": (LOOKUPS, unpooled_lookup),
    "names": (LOOKUPS, name_lookup),
    "local": (LOOKUPS, partial(pooled_lookup, REPLICA)),
}


def page(name):
    count, lookup = PAGES[name]
    for number in range(count):
        lookup(number)
    return 200, f"{count} lookups"


# Logins

SHORT_TIMEOUTS = {
    ldap.OPT_NETWORK_TIMEOUT: float(os.environ["NETWORK_TIMEOUT"]),  # for the TCP handshake
    ldap.OPT_TIMEOUT: float(os.environ["TIMEOUT"]),  # for each response
}
# The libldap options of each client, and its URI list for each attempt.
CLIENTS = {
    "default": ({}, [[PRIMARY, REPLICA]]),
    "short": (SHORT_TIMEOUTS, [[PRIMARY, REPLICA]]),
    "retry": (SHORT_TIMEOUTS, [[PRIMARY, REPLICA], [REPLICA, PRIMARY]]),
    "local": ({}, [[REPLICA, PRIMARY]]),
}


def check_password(uris, options=None):
    """Searches for a user and binds as that user, on a new connection. Returns the name of the server that answered."""
    connection = connect(uris, options)
    connection.simple_bind_s(find_user(connection, 0), "user0-password")
    with socket.socket(fileno=os.dup(connection.fileno())) as duplicate:
        address, _ = duplicate.getpeername()
    connection.unbind_s()
    return SERVER_NAMES[address]


def login(client):
    options, attempts = CLIENTS[client]
    for uris in attempts:
        try:
            server = check_password(uris, options)
            log(f"{client}: logged in at {server}")
            return 200, "welcome"
        except (ldap.TIMEOUT, ldap.SERVER_DOWN) as error:
            log(f"{client}: {type(error).__name__}")
    return 503, "the directory did not answer"


class Handler(BaseHTTPRequestHandler):
    wbufsize = -1  # Send each response in one piece.

    def do_GET(self):
        _, action, name = self.path.split("/")
        status, text = login(name) if action == "login" else page(name)
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


def open_pool(server):
    """Waits until the server has the users, and then opens two connections."""
    while True:
        try:
            check_password([server], SHORT_TIMEOUTS)
            break
        except (ldap.LDAPError, ValueError) as error:
            log(f"waiting for {server}: {error!r}")
            time.sleep(1)
    pool = SimpleQueue()
    for _ in range(2):
        pool.put(connect([server]))
    return pool


pools = {server: open_pool(server) for server in (PRIMARY, REPLICA)}
ThreadingTCPServer(("", 80), Handler).serve_forever()
