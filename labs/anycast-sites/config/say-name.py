"""Answers each line with the host's name, so that a client knows which site serves it."""

import select
import socket

name = f"{socket.gethostname()}\n".encode()
listener = socket.create_server(("", 7000))
clients: list[socket.socket] = []


def answer(client: socket.socket) -> bool:
    """Returns whether the client is still connected."""
    try:
        received = client.recv(4096)
        client.sendall(name * received.count(b"\n"))
    except OSError:
        return False
    return received != b""


while True:
    readable, _, _ = select.select([listener, *clients], [], [])
    for ready in readable:
        if ready is listener:
            clients.append(listener.accept()[0])
        elif not answer(ready):
            clients.remove(ready)
            ready.close()
