# Sends five frames through tap1. With "xdp" or "tcx", it first attaches a BPF program that redirects them to eth1.
import ctypes, fcntl, os, platform, socket, struct, sys

FRAME = bytes.fromhex("ffffffffffff02000000000188b5") + bytes(46)
PROG_LOAD, PROG_ATTACH, LINK_CREATE = 5, 8, 28
method = sys.argv[1]
tap, link = socket.if_nametoindex("tap1"), socket.if_nametoindex("eth1")


def bpf(command, attributes):
    number = 280 if platform.machine() == "aarch64" else 321
    result = ctypes.CDLL(None, use_errno=True).syscall(number, command, attributes.ljust(128, b"\0"), 128)
    if result < 0:
        raise OSError(ctypes.get_errno(), f"bpf({command})")
    return result


def load(program_type):
    """Loads `return bpf_redirect(eth1, 0)`."""
    steps = [(0xB7, 1, link), (0xB7, 2, 0), (0x85, 0, 23), (0x95, 0, 0)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("<BBxxi", *step) for step in steps))
    name = ctypes.create_string_buffer(b"GPL")
    return bpf(PROG_LOAD, struct.pack("IIQQ", program_type, len(steps), ctypes.addressof(code), ctypes.addressof(name)))


fd = os.open("/dev/net/tun", os.O_RDWR)
fcntl.ioctl(fd, 0x400454CA, struct.pack("16sH", b"tap1", 0x1002))
if method == "xdp":
    bpf(LINK_CREATE, struct.pack("IIII", load(6), tap, 37, 2))
if method == "tcx":
    bpf(PROG_ATTACH, struct.pack("III", tap, load(3), 46))
sender = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
for _ in range(5):
    if method == "socket":
        sender.sendto(FRAME, ("tap1", 0))
    else:
        os.write(fd, FRAME)
