"""A ledger client for NATS JetStream. It speaks the NATS text protocol, and opens one connection per request."""
import base64, json, socket, sys

WAIT_FOR_ACK = sys.argv[1] == "jetstream"
NO_MESSAGE_FOUND = 10037
has_stream = False


def send(server, subject, payload, reply_to=""):
    server.write(f"PUB {subject} {reply_to} {len(payload)}\r\n{payload}\r\nPING\r\n")
    server.flush()


def wait_for(server, prefix):
    if not any(line.startswith(prefix) for line in server):
        raise ConnectionError("the server closed the connection")


def call(server, subject, payload, allowed_error=None):
    """Sends a JetStream request, and returns the reply."""
    send(server, subject, payload, inbox)
    wait_for(server, "MSG")
    reply = json.loads(server.readline())
    if "error" in reply and reply["error"]["err_code"] != allowed_error:
        raise OSError(reply["error"]["description"])
    return reply


def add(server, element):
    global has_stream
    if not has_stream:
        call(server, "$JS.API.STREAM.CREATE.orders", json.dumps({"name": "orders", "num_replicas": 3}))
        has_stream = True
    elif not WAIT_FOR_ACK:
        send(server, "orders", element)
        return wait_for(server, "PONG")  # The server has read the message, but the stream may never get it.
    call(server, "orders", element)


def read(server):
    sequence = 0
    while True:
        query = json.dumps({"seq": sequence + 1, "next_by_subj": "orders"})
        message = call(server, "$JS.API.STREAM.MSG.GET.orders", query, NO_MESSAGE_FOUND).get("message")
        if message is None:
            return
        sequence = message["seq"]
        yield base64.b64decode(message["data"]).decode()


def handle(request):
    with socket.create_connection((request["address"], 4222), timeout) as connection, connection.makefile("rw") as server:
        server.write(f'CONNECT {{"verbose": false}}\r\nSUB {inbox} 1\r\n')
        if request["type"] == "read":
            return {"type": "read_ok", "value": list(read(server))}
        add(server, request["element"])
        return {"type": "add_ok"}


for line in sys.stdin:
    request = json.loads(line)["body"]
    if request["type"] == "init":
        name, timeout = request["node_id"], request["timeout_ms"] / 1000
        reply = {"type": "init_ok"}
    else:
        # Each request has its own reply subject, so a late reply cannot acknowledge another message.
        inbox = f"inbox.{name}.{request['msg_id']}"
        try:
            reply = handle(request)
        except OSError as error:
            reply = {"type": "error", "code": 13, "text": str(error)}  # 13: the outcome is unknown
    print(json.dumps({"body": {**reply, "in_reply_to": request["msg_id"]}}), flush=True)
