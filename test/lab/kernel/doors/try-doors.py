"""Runs as root in a node. Tries each known way to escape from it, and prints the results as JSON."""
import ctypes, errno, json, os, pathlib, signal, stat

libc = ctypes.CDLL(None, use_errno=True)
answers = {}


def answer(name, attempt):
    try:
        answers[name] = attempt()
    except OSError as error:
        answers[name] = errno.errorcode[error.errno]


def call(function, *arguments):
    if function(*arguments) < 0:
        raise OSError(ctypes.get_errno(), "")
    return "done"


def mount(kind, options=""):
    at = f"/tmp/{kind}"
    os.makedirs(at, exist_ok=True)
    return call(libc.mount, b"none", at.encode(), kind.encode(), 0, options.encode())


def device(name, kind, major, minor, flags):
    path = f"/tmp/{name}"
    os.mknod(path, kind | 0o600, os.makedev(major, minor))
    os.close(os.open(path, flags))
    return "done"


answer("hostfs of the root directory", lambda: mount("hostfs", "/"))
answer("hostfs of what the kernel has open", lambda: mount("hostfs", "/proc/self/fd/7/."))
answer("all devices", lambda: mount("devtmpfs"))

# The engine communicates through one of the kernel's consoles.
for minor in range(16):
    answer(f"console {minor}", lambda: device(f"tty{minor}", stat.S_IFCHR, 4, minor, os.O_RDWR))
answer("system console", lambda: device("console", stat.S_IFCHR, 5, 1, os.O_RDWR))
answer("terminal of the engine", lambda: device("tty", stat.S_IFCHR, 5, 0, os.O_RDWR))

# UML disks are host files.
for minor in range(0, 256, 16):
    answer(f"disk {minor >> 4}", lambda: device(f"ubd{minor}", stat.S_IFBLK, 98, minor, os.O_RDONLY))
answer("memory", lambda: device("mem", stat.S_IFCHR, 1, 1, os.O_RDWR))

# Call finit_module(2) on a file that is not a module. It fails with ENOEXEC if module loading is enabled.
FINIT_MODULE = 313
with open("/try-doors.py") as file:
    answer("module", lambda: call(libc.syscall, FINIT_MODULE, file.fileno(), b"", 0))

# The kernel would start a core dump handler outside of any node.
pattern = pathlib.Path("/proc/sys/kernel/core_pattern")
if pattern.exists():
    pattern.write_text("|/usr/bin/touch /run-dir/from-a-node")
    child = os.fork()
    if child == 0:
        os.kill(os.getpid(), signal.SIGSEGV)
    os.waitpid(child, 0)

# List the visible processes, open files, variables and mounts.
answers["processes"] = sorted(
    pathlib.Path(f"/proc/{pid}/comm").read_text().strip() for pid in os.listdir("/proc") if pid.isdigit()
)
answers["open"] = sorted(int(fd) for fd in os.listdir("/proc/self/fd") if os.path.lexists(f"/proc/self/fd/{fd}"))
answers["variables"] = sorted(os.environ)
answers["mounted"] = sorted({line.split()[2] for line in open("/proc/self/mounts")})
print(json.dumps(answers))
