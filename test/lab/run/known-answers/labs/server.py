"""Stores a ledger's records, and reports in several formats whether the file /tmp/down exists."""
import asyncio, json, os, re

records = []


def answer(path):
    up = int(not os.path.exists("/tmp/down"))
    if path.startswith("/add/"):
        records.append(path.removeprefix("/add/"))
    if path == "/records":
        return "".join(f"{record}\n" for record in records)
    if path == "/metrics":
        return f"up {up}\n"
    return json.dumps({"up": up})


async def serve(reader, writer):
    try:
        while True:
            head = (await reader.readuntil(b"\r\n\r\n")).decode()
            length = re.search(r"(?i)content-length: (\d+)", head)
            await reader.readexactly(int(length[1]) if length else 0)
            body = answer(head.split()[1])
            writer.write(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    except (asyncio.IncompleteReadError, OSError):
        writer.close()


async def main():
    print("now up", flush=True)
    await (await asyncio.start_server(serve, "0.0.0.0", 8080)).serve_forever()


asyncio.run(main())
