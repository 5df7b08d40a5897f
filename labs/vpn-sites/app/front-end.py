"""Usage: front-end.py TUNNEL=ADDRESS...

A web front end that answers GET /TUNNEL/STRATEGY by asking the back end at ADDRESS with that client strategy.
The back end answers with its current time. GET /oldest returns the age of the oldest answer so far for each path.
"""
import asyncio, collections, json, os, random, sys, time

BACK_ENDS = dict(argument.split("=") for argument in sys.argv[1:])
DEADLINE_S = float(os.environ["DEADLINE"])
CACHE_TTL_S = int(os.environ["CACHE_TTL"])
ATTEMPT_TIMEOUT_S = 0.5
HEARTBEAT_S = 1  # both the interval and the timeout
REQUEST = b"GET / HTTP/1.1\r\nHost: back-end\r\n\r\n"
NETWORK_ERRORS = (OSError, asyncio.IncompleteReadError)  # OSError includes TimeoutError


async def read_response(reader):
    head = await reader.readuntil(b"\r\n\r\n")
    assert head.startswith(b"HTTP/1.1 200 "), head
    return (await reader.readuntil(b"\n")).strip()


class LongLivedConnection:
    """One connection that all requests share. It stays open when a request times out."""

    def __init__(self, host, has_heartbeat):
        self.host, self.has_heartbeat = host, has_heartbeat
        self.is_open = asyncio.Event()
        self.waiting = collections.deque()

    async def request(self):
        while not self.is_open.is_set():
            await self.is_open.wait()
        self.writer.write(REQUEST)
        self.waiting.append(response := asyncio.get_running_loop().create_future())
        return await response

    async def receive(self, reader):
        while True:
            body = await read_response(reader)
            if not (response := self.waiting.popleft()).cancelled():
                response.set_result(body)

    async def send_heartbeats(self):
        while self.has_heartbeat:
            await asyncio.sleep(HEARTBEAT_S)
            await asyncio.wait_for(self.request(), HEARTBEAT_S)

    async def use_until_broken(self, reader):
        tasks = [asyncio.create_task(self.receive(reader)), asyncio.create_task(self.send_heartbeats())]
        self.is_open.set()
        try:
            await asyncio.gather(*tasks)
        finally:
            self.is_open.clear()
            self.writer.transport.abort()
            for task in tasks:
                task.cancel()
            while self.waiting:
                if not (response := self.waiting.popleft()).cancelled():
                    response.set_exception(ConnectionError())

    async def keep_open(self):
        while True:
            try:
                async with asyncio.timeout(HEARTBEAT_S if self.has_heartbeat else None):
                    reader, self.writer = await asyncio.open_connection(self.host, 80)
                await self.use_until_broken(reader)
            except NETWORK_ERRORS:
                await asyncio.sleep(0.1)


async def memcached(command):
    """Sends one command to the local memcached. Returns the value for a hit, and otherwise None."""
    async with memcached_lock:
        memcached_writer.write(command + b"\r\n")
        line = await memcached_reader.readline()
        if line.startswith(b"VALUE "):
            return (await memcached_reader.readuntil(b"END\r\n")).split()[0]
        assert line in (b"END\r\n", b"STORED\r\n"), line


# A deadline must not interrupt a command, because all requests share the connection to memcached.
async def load(key):
    return await asyncio.shield(memcached(f"get {key}".encode()))


async def store(key, value, ttl_s):
    await asyncio.shield(memcached(f"set {key} 0 {ttl_s} {len(value)}\r\n".encode() + value))
    return value


async def plain(host):
    """Uses a long-lived connection, and leaves recovery to TCP."""
    return await connections[host, False].request()


async def heartbeat(host):
    """Uses a long-lived connection, and replaces it when a heartbeat gets no answer."""
    return await connections[host, True].request()


async def short(host):
    """Opens a new connection for each request."""
    reader, writer = await asyncio.open_connection(host, 80)
    try:
        writer.write(REQUEST)
        return await read_response(reader)
    finally:
        writer.transport.abort()


async def retry(host):
    """Repeats a short connection until the deadline."""
    while True:
        next_attempt = time.monotonic() + ATTEMPT_TIMEOUT_S
        try:
            return await asyncio.wait_for(short(host), ATTEMPT_TIMEOUT_S)
        except NETWORK_ERRORS:
            await asyncio.sleep(next_attempt - time.monotonic())


async def cache(host):
    """Reads memcached first. Asks the back end only when the entry has expired."""
    key = f"cache/{host}"
    if copy := await load(key):
        return copy
    value = await short(host)
    # The first entry has a random lifetime. Otherwise entries would expire at the same moments in every run.
    return await store(key, value, first_ttl_s.pop(host, CACHE_TTL_S))


async def fallback(host):
    """Asks the back end first. Uses the last answer from memcached, however old, if the attempt fails."""
    key = f"fallback/{host}"
    try:
        return await store(key, await asyncio.wait_for(short(host), ATTEMPT_TIMEOUT_S), 0)
    except NETWORK_ERRORS:
        if copy := await load(key):
            return copy
        raise


STRATEGIES = {each.__name__: each for each in (plain, heartbeat, short, retry, cache, fallback)}
connections = {(host, beats): LongLivedConnection(host, beats) for host in BACK_ENDS.values() for beats in (False, True)}
first_ttl_s = dict.fromkeys(BACK_ENDS.values(), random.randint(1, CACHE_TTL_S))
oldest_answer_s = {tunnel: {} for tunnel in BACK_ENDS}


async def answer(path):
    if path == "/oldest":
        return 200, json.dumps(oldest_answer_s).encode()
    _, tunnel, strategy = path.split("/")
    try:
        async with asyncio.timeout(DEADLINE_S):
            body = await STRATEGIES[strategy](BACK_ENDS[tunnel])
    except NETWORK_ERRORS as error:
        return 504, repr(error).encode()
    # All nodes share one clock.
    oldest_answer_s[tunnel][strategy] = max(oldest_answer_s[tunnel].get(strategy, 0), time.time() - float(body))
    return 200, body


async def serve(reader, writer):
    try:
        head = await reader.readuntil(b"\r\n\r\n")
        status, body = await answer(head.split()[1].decode())
        writer.write(b"HTTP/1.1 %d \r\nContent-Length: %d\r\n\r\n%s" % (status, len(body), body))
    except NETWORK_ERRORS:
        pass  # The user has left.
    writer.close()


async def main():
    print("first cache lifetimes:", first_ttl_s, flush=True)
    global memcached_reader, memcached_writer, memcached_lock
    memcached_reader, memcached_writer = await asyncio.open_connection("127.0.0.1", 11211)
    memcached_lock = asyncio.Lock()
    # A bug must crash the front end and fail the run. Otherwise it would count as a network error.
    async with asyncio.TaskGroup() as tasks:
        for connection in connections.values():
            tasks.create_task(connection.keep_open())
        await asyncio.start_server(lambda *streams: tasks.create_task(serve(*streams)), "0.0.0.0", 80)


asyncio.run(main())
