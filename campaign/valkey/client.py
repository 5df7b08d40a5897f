"""Writes to Valkey, and prints whether the servers have converged. Usage: client.py cluster|sentinel SERVERS"""
import binascii, itertools, random, socket, sys, time

IS_CLUSTER = sys.argv[1] == "cluster"
SERVERS = [f"10.0.0.{n + 1}" for n in range(int(sys.argv[2]))]
BLOCK = 2048
connections, first_seen = {}, {}
random.seed(1)


def parse(stream):
    line = stream.readline().decode()
    if not line:
        raise ConnectionError("closed")
    kind, text = line[0], line[1:-2]
    if kind == "*":
        return [parse(stream) for _ in range(int(text))]
    if kind == "$":
        return None if text == "-1" else stream.read(int(text) + 2)[:-2].decode()
    return "-" + text if kind == "-" else text


def call(server, *commands, port=6379):
    """Sends the commands in one pipeline, and returns the last reply. Returns None if the server does not answer."""
    try:
        if (server, port) not in connections:
            connections[server, port] = socket.create_connection((server, port), 0.5).makefile("rwb")
        stream = connections[server, port]
        stream.write("".join(command + "\r\n" for command in commands).encode())
        stream.flush()
        return [parse(stream) for _ in commands][-1]
    except OSError:
        connections.pop((server, port), None)


def create_cluster():
    for server in SERVERS:
        while call(server, "PING") != "PONG":
            time.sleep(0.5)
    for shard, slots in enumerate(["0 6143", "6144 12287", "12288 16383"]):
        call(SERVERS[shard], f"CLUSTER SET-CONFIG-EPOCH {shard + 1}", f"CLUSTER ADDSLOTSRANGE {slots}")
    for server in SERVERS[1:]:
        call(server, f"CLUSTER MEET {SERVERS[0]} 6379")
    for index, server in enumerate(SERVERS[3:]):
        while call(server, "CLUSTER REPLICATE " + call(SERVERS[index % 3], "CLUSTER MYID")) != "OK":
            time.sleep(0.5)


def random_write():
    key, n, ttl = random.randrange(20), random.randrange(6), random.randrange(500, 30000)
    return random.choice([
        f"SET s{key} {'x' * 2000}{n}", f"SET s{key} {n} PX {ttl}", f"INCR n{key}", f"INCR n{key}", f"PEXPIRE n{key} {ttl}",
        f"HSET h{key} f{n} {n}", f"HSETEX h{key} PX {ttl} FIELDS 1 f{n} {n}", f"HINCRBY h{key} f{n} 1",
        f"HPEXPIRE h{key} {ttl} FIELDS 1 f{n}", f"RPUSH l{key} {n}", f"LPOP l{key}",
    ])


def read(server):
    """Returns the fields of INFO, the digest of the data, and the server's view of the roles."""
    reply = call(server, "MULTI", "INFO replication", "DEBUG DIGEST", "EXEC")
    if not isinstance(reply, list):
        return None
    state = dict(line.split(":", 1) for line in reply[0].splitlines() if ":" in line)
    state["digest"] = reply[1]
    if IS_CLUSTER:
        rows = [line.split() for line in (call(server, "CLUSTER NODES") or "").splitlines()]
        state["view"] = sorted((r[1].split(":")[0], r[2].replace("myself,", ""), r[3:4], r[8:]) for r in rows if len(r) > 7)
        jobs = [dict(zip(job[::2], job[1::2])) for job in call(server, "CLUSTER GETSLOTMIGRATIONS") or [] if isinstance(job, list)]
        state["jobs"] = [job for job in jobs if job["state"] not in ("success", "failed", "cancelled")]
        state["id"] = next((r[0] for r in rows if "myself" in r[2]), None)
        ranges = [[int(n) for n in text.split("-")] for r in rows if "myself" in r[2] for text in r[8:]]
        state["blocks"] = [slot for r in ranges for slot in range(r[0], r[-1], BLOCK)]
        state["keys"] = call(server, "KEYS *") if state["role"] == "master" else []
        state["is-ok"] = "cluster_state:ok" in (call(server, "CLUSTER INFO") or "")
    else:
        state["view"] = call(server, "SENTINEL GET-PRIMARY-ADDR-BY-NAME lab", port=26379)
    return state


def problem(states):
    for server, state in states.items():
        if not state or not state["view"]:
            return f"{server} does not answer"
    primaries = [server for server in SERVERS if states[server]["role"] == "master"]
    if len(primaries) != (3 if IS_CLUSTER else 1):
        return f"the primaries are {primaries}"
    for server, state in states.items():
        if state["view"] != states[SERVERS[0]]["view"]:
            return f"{server} has the view {state['view']}, but {SERVERS[0]} has {states[SERVERS[0]]['view']}"
        if not (state["is-ok"] if IS_CLUSTER else state["view"][0] == primaries[0]):
            return f"{server} has the wrong view {state['view']}"
        for job in state.get("jobs", []):
            if time.monotonic() - first_seen.setdefault(job["name"], time.monotonic()) > 10:
                return f"{server} has an unfinished migration: {job}"
        for key in state.get("keys") or []:
            if binascii.crc_hqx(key.encode(), 0) % 16384 // BLOCK * BLOCK not in state["blocks"] and not state["jobs"]:
                return f"{server} has the key {key} of another shard"
        if server not in primaries and (state["master_host"] not in primaries or state["master_link_status"] != "up"):
            return f"{server} has no link to a primary (it follows {state['master_host']})"


def version(state):
    """A replication ID and an offset identify one version of the data ("Replication ID explained" in the manual)."""
    if state and state.get("master_link_status", "up") == "up":
        return state["master_replid"], state["master_repl_offset"]


def dump(server):
    keys = call(server, "READONLY", "KEYS *") or []
    return {f"{key} {call(server, 'DEBUG DIGEST-VALUE ' + key)} {call(server, 'HGETALL ' + key)}" for key in keys}


def compare(states):
    for one, other in itertools.combinations(SERVERS, 2):
        a, b = states[one], states[other]
        if version(a) and version(a) == version(b) and a["digest"] != b["digest"]:
            # The digest skips expired hash fields, so it can change between two reads.
            again = read(one)
            if version(again) == version(a) and again["digest"] == a["digest"]:
                print(f"different data: {one} has {dump(one) - dump(other)}, but {other} has {dump(other) - dump(one)}")


def operate(states):
    """Starts a planned failover or a slot migration, so that faults meet them."""
    up = [server for server in SERVERS if states[server]]
    if not up:
        return
    if not IS_CLUSTER:
        if random.random() < 0.15:
            call(random.choice(up), "SENTINEL FAILOVER lab COORDINATED", port=26379)
        return
    primaries = [server for server in up if states[server]["role"] == "master"]
    if len(primaries) > 1:
        source, target = random.sample(primaries, 2)
        if len(states[source]["blocks"]) > 1:
            slot = random.choice(states[source]["blocks"])
            call(source, f"CLUSTER MIGRATESLOTS SLOTSRANGE {slot} {slot + BLOCK - 1} NODE {states[target]['id']}")
    if random.random() < 0.15:
        call(random.choice(up), "CLUSTER FAILOVER")


if IS_CLUSTER:
    create_cluster()
else:
    time.sleep(15)  # Sentinel needs up to 10 s to discover the replicas.
last, last_good = None, None
while True:
    states = {server: read(server) for server in SERVERS}
    compare(states)
    found = problem(states)
    if not found:
        last_good = time.monotonic()
    # A planned failover may take a few seconds. After that, the client starts no operation until the servers have converged.
    is_good = last_good and time.monotonic() - last_good < 9
    line = "converged: yes" if is_good else f"converged: no, {found}"
    if line != last:
        print(line)
    last = line
    if is_good:
        operate(states)
    for _ in range(4):
        # A server refuses the writes that are not for it.
        for server, state in states.items():
            if state and state["role"] == "master":
                call(server, *(random_write() for _ in range(10)))
        time.sleep(0.5)
