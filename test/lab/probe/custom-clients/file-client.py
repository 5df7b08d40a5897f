"""A ledger client that keeps its records in a file of its node. The argument selects a behavior."""
import json, os, sys, time

mode = sys.argv[1]
adds = reads = 0

def load():
    return open(path).read().split() if os.path.exists(path) else []

def add(element):
    if mode == "rejects": return {"type": "error", "code": 11, "text": "no leader"}
    if mode == "late" and adds == 3:
        time.sleep(1.2)  # This reply arrives while chaos waits for the next one.
    elif mode == "late" and adds == 4:
        return {"type": "error", "code": 14}
    if mode == "hangs" and adds == 3: time.sleep(1e6)
    if mode == "dies" and adds == 3: raise RuntimeError("cannot reach db://app:hunter2@db")
    copies = {2: 0, 3: 2}.get(adds, 1) if mode.endswith("queue") else 1
    with open(path, "a") as file: file.write(f"{element}\n" * copies)
    return {"type": "add_ok"}

def read():
    records = load()
    if mode == "unsure-queue" and reads == 2: return {"type": "error", "code": 13, "text": "connection reset"}
    if mode.endswith("queue"):
        with open(path, "w") as file: file.write("\n".join(records[4:]))
        records = records[:4]
    return {"type": "read_ok", "value": records + ["stranger"] * (mode == "invents")}

for line in sys.stdin:
    request = json.loads(line)["body"]
    if request["type"] == "init":
        path, reply = "/tmp/" + request["ledger"], {"type": "init_ok"}
        print("started", file=sys.stderr)
    elif request["type"] == "add":
        adds += 1
        reply = add(request["element"])
    else:
        reads += 1
        reply = read()
    print(json.dumps({"body": {**reply, "in_reply_to": request["msg_id"]}}), end="\r\n", flush=True)
