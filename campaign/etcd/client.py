"""Checks watches, revisions and leases against "etcd API guarantees" in the manual, and defragments the members in turn."""
import base64, http.client, itertools, json, random, threading, time

MEMBERS = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
ALL_KEYS = {"key": "AA==", "range_end": "AA=="}
ERRORS = OSError, http.client.HTTPException, ValueError
TTL = 10
history = {}
watched = dict.fromkeys(MEMBERS, 1)
random.seed(1)


def post(member, path, body, timeout=1):
    connection = http.client.HTTPConnection(member, 2379, timeout=timeout)
    connection.request("POST", "/v3/" + path, json.dumps(body))
    return connection.getresponse()


def call(member, path, body):
    try:
        reply = json.load(post(member, path, body))
        reply = reply.get("result", reply)
        return reply if "header" in reply else None
    except ERRORS:
        return None


def watch(member):
    """Every revision changes a key, so a watch of all keys must see each revision once, and the same events on each member."""
    while True:
        try:
            request = {"create_request": {**ALL_KEYS, "start_revision": watched[member] + 1}}
            for line in post(member, "watch", request, 5):
                result = json.loads(line).get("result", {})
                if "compact_revision" in result:
                    watched[member] = int(result["compact_revision"]) - 1
                    break
                for revision, events in itertools.groupby(result.get("events", []), lambda e: int(e["kv"]["mod_revision"])):
                    events = list(events)
                    if revision != watched[member] + 1:
                        print(f"bad watch: {member} sent revision {revision} after {watched[member]}")
                    # A compaction keeps only the last change of each key, so compare the events per key.
                    for event in events:
                        if history.setdefault((revision, event["kv"]["key"]), event) != event:
                            print(f"bad watch: {member} sent another event for revision {revision}: {event}")
                    watched[member] = revision
        except ERRORS:
            pass
        time.sleep(1)


for member in MEMBERS:
    threading.Thread(target=watch, args=[member], daemon=True).start()

newest, lease, hashes, last = 0, None, {}, None
for turn in itertools.count():
    time.sleep(1)
    member = MEMBERS[turn % 3]
    key = base64.b64encode(b"lease/%d" % turn).decode()
    if turn % 5 == 0 and (reply := call(member, "lease/grant", {"TTL": TTL})):
        lease = reply["ID"]
        call(member, "kv/txn", {"success": [{"request_put": {"key": k, "lease": lease}} for k in (key, "bGFzdA==")]})
    if turn % 7 == 0 and lease:
        call(member, random.choice(["lease/keepalive", "lease/revoke"]), {"ID": lease})
    if turn % 11 == 10:
        call(member, "maintenance/defragment", {})
    if not (reply := call(member, "kv/range", {"key": "bGVhc2Uv", "range_end": "bGVhc2Uw"})):
        continue
    revision = int(reply["header"]["revision"])
    if revision < newest:
        print(f"bad revision: {member} read at {revision} after {newest}")
    newest = max(newest, revision)
    if reply2 := call(member, "maintenance/hashkv", {"revision": revision - revision % 10}):
        version = reply2.get("hash_revision"), reply2.get("compact_revision")
        if hashes.setdefault(version, reply2.get("hash")) != reply2.get("hash"):
            print(f"bad hash: {member} has another hash at {version}")
    # A new leader renews all leases, so old keys disappear only in a stable cluster.
    old = [kv["key"] for kv in reply.get("kvs", []) if int(base64.b64decode(kv["key"])[6:]) < turn - 3 * TTL]
    line = "current: yes" if not old and min(watched.values()) > newest - 20 else f"current: no, old leases {old}, watches {watched}"
    if line != last:
        print(line)
    last = line
