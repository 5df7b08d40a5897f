import json, socket, sys

def call(request, *command):
    """Sends one command to Redis, and returns the fields of the reply body."""
    try:
        connection = socket.create_connection((request["address"], 6379), timeout)
    except OSError as error:
        return {"type": "error", "code": 11, "text": str(error)}  # nothing was sent
    try:
        with connection, connection.makefile("r") as lines:
            connection.sendall(" ".join(command).encode() + b"\r\n")
            return {"type": request["type"] + "_ok", "value": parse(lines)}
    except RuntimeError as error:
        return {"type": "error", "code": 14, "text": str(error)}  # Redis refused the command
    except OSError as error:
        return {"type": "error", "code": 13, "text": str(error)}  # the outcome is unknown

def parse(lines):
    line = lines.readline()
    if not line.endswith("\n"): raise ConnectionError("connection closed")
    kind, text = line[0], line[1:-1]
    if kind == "-": raise RuntimeError(text)
    if kind == "*": return [parse(lines) for _ in range(int(text))]
    if kind == "$": return None if text == "-1" else lines.readline()[:-1]
    return text

for line in sys.stdin:
    message = json.loads(line)
    request = message["body"]
    if request["type"] == "init":
        ledger, timeout = request["ledger"], request["timeout_ms"] / 1000
        reply = {"type": "init_ok"}
    elif request["type"] == "add":
        reply = call(request, "RPUSH", ledger, request["element"])
    elif request["type"] == "write":
        reply = call(request, "SET", request["key"], request["value"])
    elif "key" in request:
        reply = call(request, "GET", request["key"])
    else:
        reply = call(request, "LRANGE", ledger, "0", "-1")
    reply["in_reply_to"] = request["msg_id"]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
