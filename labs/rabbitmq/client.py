"""A ledger client for a RabbitMQ quorum queue. It publishes with confirms, and drains the queue at the end."""
import functools, json, signal, sys
import pika

channels = {}


def connect(address):
    channel = pika.BlockingConnection(pika.ConnectionParameters(address, heartbeat=0)).channel()
    channel.confirm_delivery()
    return channel


@functools.cache  # runs until it has succeeded once
def declare_queue():
    """A queue gets replicas only on the nodes that have already joined, so this fails until all nodes are up."""
    for address in addresses:
        channels[address] = channels.get(address) or connect(address)
    channels.pop(addresses[0]).queue_declare("orders", durable=True, arguments={"x-queue-type": "quorum"})


def handle(request):
    declare_queue()
    # The channel is put back only after a success, so a late confirm cannot acknowledge another message.
    channel = channels.pop(request["address"], None) or connect(request["address"])
    if request["type"] == "add":
        channel.basic_publish("", "orders", request["element"], mandatory=True)
        reply = {"type": "add_ok"}
    else:
        # chaos repeats the read until the list is empty.
        _, _, body = channel.basic_get("orders", auto_ack=True)
        reply = {"type": "read_ok", "value": [] if body is None else [body.decode()]}
    channels[request["address"]] = channel
    return reply


def raise_timeout(*_):
    raise pika.exceptions.AMQPError("timeout")


# Pika's blocking calls have no timeout, so a timer interrupts them.
signal.signal(signal.SIGALRM, raise_timeout)

for line in sys.stdin:
    request = json.loads(line)["body"]
    if request["type"] == "init":
        timeout = request["timeout_ms"] / 1000
        addresses = [member["address"] for member in request["members"]]
        reply = {"type": "init_ok"}
    else:
        try:
            signal.setitimer(signal.ITIMER_REAL, timeout)
            reply = handle(request)
            signal.setitimer(signal.ITIMER_REAL, 0)
        except (pika.exceptions.AMQPError, OSError) as error:
            signal.setitimer(signal.ITIMER_REAL, 0)
            reply = {"type": "error", "code": 13, "text": repr(error)}  # 13: the outcome is unknown
    print(json.dumps({"body": {**reply, "in_reply_to": request["msg_id"]}}), flush=True)
