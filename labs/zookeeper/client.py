"""A ledger client for ZooKeeper. Each record is a sequential znode, such as /orders/client-17_0000000016."""
import functools, json, sys
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError


@functools.cache
def connect(address):
    """Returns the session with one server. Kazoo connects and reconnects in the background."""
    zk = KazooClient(address, connection_retry={"max_tries": -1, "max_delay": 1})
    zk.start_async()
    return zk


def handle(request):
    zk = connect(request["address"])
    if request["type"] == "add":
        zk.create_async(f"/orders/{request['element']}_", sequence=True, makepath=True).get(timeout=timeout)
        return {"type": "add_ok"}
    names = zk.get_children_async("/orders").get(timeout=timeout)
    names.sort(key=lambda name: name.rpartition("_")[2])
    return {"type": "read_ok", "value": [name.rpartition("_")[0] for name in names]}


for line in sys.stdin:
    request = json.loads(line)["body"]
    if request["type"] == "init":
        timeout = request["timeout_ms"] / 1000
        for member in request["members"]:
            connect(member["address"])
        reply = {"type": "init_ok"}
    else:
        try:
            reply = handle(request)
        except (KazooException, KazooTimeoutError) as error:
            reply = {"type": "error", "code": 13, "text": repr(error)}  # 13: the outcome is unknown
    print(json.dumps({"body": {**reply, "in_reply_to": request["msg_id"]}}), flush=True)
