"""A ledger client that appends each record to a file on the volume. Usage: client.py fsync|no-fsync"""
import contextlib, json, os, socket, sys

NAME = socket.gethostname()
assert os.path.ismount("/mnt"), "the volume is not mounted"
file = os.open(f"/mnt/{NAME}", os.O_WRONLY | os.O_APPEND)
os.fsync(file)
errors = open("/tmp/errors.log", "a", buffering=1)


def add(request):
    """Has no timeout of its own: like most programs, it waits as long as the kernel does."""
    os.write(file, f"{request['element']}\n".encode())
    if sys.argv[1] == "fsync":
        os.fsync(file)
    return {"type": "add_ok"}


def read(request):
    # Records that are still on their way to the server are not lost.
    with contextlib.suppress(OSError):
        os.fsync(file)
    with socket.create_connection((request["address"], 7000), 10) as server:
        server.sendall(f"{NAME}\n".encode())
        # A failed write can leave a hole in the file, which reads as zero bytes.
        words = server.makefile().read().replace("\0", "\n").split()
    if words[-1:] != ["end"]:
        raise OSError("the server could not read the volume")
    return {"type": "read_ok", "value": words[:-1]}


handlers = {"init": lambda request: {"type": "init_ok"}, "add": add, "read": read}
for line in sys.stdin:
    request = json.loads(line)["body"]
    try:
        reply = handlers[request["type"]](request)
    except OSError as error:
        print(request["type"], "failed:", error, file=errors)
        reply = {"type": "error", "code": 13, "text": str(error)}  # the record may have been stored
    print(json.dumps({"body": {**reply, "in_reply_to": request["msg_id"]}}), flush=True)
