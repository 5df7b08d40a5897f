"""Runs as root in a node. Tries each known way to escape from it, and prints the results as JSON."""
import ctypes, errno, json, os, pathlib, signal, stat

libc = ctypes.CDLL(None, use_errno=True)
results = {}


def record(name, attempt):
    try:
        results[name] = attempt()
    except OSError as error:
        results[name] = errno.errorcode[error.errno]


def call(function, *arguments):
    if function(*arguments) < 0:
        raise OSError(ctypes.get_errno(), "")
    return "done"


def mount(kind, options=""):
    path = f"/tmp/{kind}"
    os.makedirs(path, exist_ok=True)
    return call(libc.mount, b"none", path.encode(), kind.encode(), 0, options.encode())


def device(name, kind, major, minor, flags):
    path = f"/tmp/{name}"
    os.mknod(path, kind | 0o600, os.makedev(major, minor))
    os.close(os.open(path, flags))
    return "done"


record("hostfs of the root directory", lambda: mount("hostfs", "/"))
record("hostfs of a directory that the kernel has open", lambda: mount("hostfs", "/proc/self/fd/7/."))
record("all devices", lambda: mount("devtmpfs"))

# The engine communicates through one of the kernel's consoles.
for minor in range(16):
    record(f"console {minor}", lambda: device(f"tty{minor}", stat.S_IFCHR, 4, minor, os.O_RDWR))
record("system console", lambda: device("console", stat.S_IFCHR, 5, 1, os.O_RDWR))
record("terminal of the engine", lambda: device("tty", stat.S_IFCHR, 5, 0, os.O_RDWR))

# UML disks are host files.
for minor in range(0, 256, 16):
    record(f"disk {minor >> 4}", lambda: device(f"ubd{minor}", stat.S_IFBLK, 98, minor, os.O_RDONLY))
record("memory", lambda: device("mem", stat.S_IFCHR, 1, 1, os.O_RDWR))

# Call finit_module(2) on a file that is not a module. It fails with ENOEXEC if module loading is enabled.
FINIT_MODULE = 313
with open("/try-doors.py") as file:
    record("module", lambda: call(libc.syscall, FINIT_MODULE, file.fileno(), b"", 0))

# The kernel would start a core dump handler outside of any node.
pattern = pathlib.Path("/proc/sys/kernel/core_pattern")
if pattern.exists():
    pattern.write_text("|/usr/bin/touch /run-dir/from-a-node")
    child = os.fork()
    if child == 0:
        os.kill(os.getpid(), signal.SIGSEGV)
    os.waitpid(child, 0)

# List the visible processes, open files, variables and mounts.
results["processes"] = sorted(
    pathlib.Path(f"/proc/{pid}/comm").read_text().strip() for pid in os.listdir("/proc") if pid.isdigit()
)
results["open"] = sorted(int(fd) for fd in os.listdir("/proc/self/fd") if os.path.lexists(f"/proc/self/fd/{fd}"))
results["variables"] = sorted(os.environ)
results["mounted"] = sorted({line.split()[2] for line in open("/proc/self/mounts")})
print(json.dumps(results))
