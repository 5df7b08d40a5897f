import { constants } from 'node:os';
import koffi from 'koffi';

/**
 * Bindings, through koffi, for system calls that Node does not expose. See section 2 of the manual for each. The calls
 * in `libc` throw a `SystemCallError` on a negative result, and those in `libcUnchecked` return it.
 * If a buffer's address is written into a structure, its owner must keep the buffer referenced (see `bufferAddress`).
 * Memory that the kernel uses after the call has returned must be `MappedMemory`.
 */

export class SystemCallError extends Error {
  readonly call: string;
  readonly errno: number;
  readonly code: string;

  constructor(call: string, args: readonly unknown[], errno: number) {
    const code = errnoName(errno);
    const formatted = args.map((a) => (Buffer.isBuffer(a) ? `<${a.length} bytes>` : String(a)));
    super(`${call}(${formatted.join(', ')}): ${code}`);
    this.name = 'SystemCallError';
    this.call = call;
    this.errno = errno;
    this.code = code;
  }
}

const errnoNames = new Map(Object.entries(koffi.os.errno).map(([name, value]) => [value, name]));

/** Returns the name of an errno, such as 'ENOENT' for 2. */
export function errnoName(errno: number): string {
  return errnoNames.get(errno) ?? `errno ${errno}`;
}

/** The errno(3) values, for comparison with `lastErrno()`. */
export const ERRNO: typeof constants.errno = constants.errno;

/** Flags of open(2), which other calls also accept. Node lacks constants for two of them. */
export const O = { NONBLOCK: 0o4000, CLOEXEC: 0o2000000, PATH: 0o10000000 } as const;

/** Returns the errno of this thread's last failed call. */
export function lastErrno(): number {
  return koffi.errno();
}

/** Returns the address of a buffer's bytes. It is valid only while the caller keeps the buffer referenced. */
export function bufferAddress(buffer: Uint8Array): bigint {
  return koffi.address(buffer);
}

const library = koffi.load('libc.so.6');

type NativeCall<A extends readonly unknown[]> = (...args: A) => number;

function declareUnchecked<A extends readonly unknown[]>(prototype: string): NativeCall<A> {
  return library.func(prototype) as NativeCall<A>;
}

function declareChecked<A extends readonly unknown[]>(prototype: string): NativeCall<A> {
  const raw = declareUnchecked<A>(prototype);
  const name = /(\w+)\(/.exec(prototype)?.[1] ?? prototype;
  return (...args) => {
    const result = raw(...args);
    if (result < 0) throw new SystemCallError(name, args, koffi.errno());
    return result;
  };
}

type NullableString = string | null;

export const libc = {
  unshare: declareChecked<[flags: number]>('int unshare(int flags)'),
  setns: declareChecked<[fd: number, type: number]>('int setns(int fd, int type)'),
  mount: declareChecked<
    [source: NullableString, target: string, type: NullableString, flags: number, data: NullableString]
  >('int mount(const char *s, const char *t, const char *f, unsigned long flags, const char *d)'),
  umount2: declareChecked<[target: string, flags: number]>('int umount2(const char *t, int flags)'),
  pivot_root: declareChecked<[newRoot: string, putOld: string]>('int pivot_root(const char *n, const char *o)'),
  pipe2: declareChecked<[fds: Uint8Array, flags: number]>('int pipe2(void *f, int fl)'),
  mknod: declareChecked<[path: string, mode: number, device: number]>(
    'int mknod(const char *p, unsigned int m, unsigned long d)',
  ),
  chdir: declareChecked<[path: string]>('int chdir(const char *p)'),
  fchdir: declareChecked<[fd: number]>('int fchdir(int fd)'),
  sethostname: declareChecked<[name: string, length: number]>('int sethostname(const char *n, size_t l)'),
  setdomainname: declareChecked<[name: string, length: number]>('int setdomainname(const char *n, size_t l)'),
  lsetxattr: declareChecked<[path: string, name: string, value: Uint8Array, length: number, flags: number]>(
    'int lsetxattr(const char *p, const char *a, const void *v, size_t n, int f)',
  ),
  prctl: declareChecked<[option: number, a: number, b: number, c: number, d: number]>(
    'int prctl(int o, unsigned long a, unsigned long b, unsigned long c, unsigned long d)',
  ),
  prlimit: declareChecked<[pid: number, resource: number, limits: BigUint64Array, old: null]>(
    'int prlimit(int p, int r, const void *n, void *o)',
  ),
  sched_setscheduler: declareChecked<[thread: number, policy: number, parameters: Uint8Array]>(
    'int sched_setscheduler(int t, int p, const void *a)',
  ),
  close: declareChecked<[fd: number]>('int close(int fd)'),
  syncfs: declareChecked<[fd: number]>('int syncfs(int fd)'),
  ioctl: declareChecked<[fd: number, request: number, value: number]>('int ioctl(int fd, unsigned long r, long v)'),
  ioctlWithData: declareChecked<[fd: number, request: number, data: ArrayBufferView]>(
    'int ioctl(int fd, unsigned long r, void *d)',
  ),
  dup3: declareChecked<[from: number, to: number, flags: number]>('int dup3(int o, int n, int f)'),
  socket: declareChecked<[domain: number, type: number, protocol: number]>('int socket(int d, int t, int p)'),
  bind: declareChecked<[fd: number, address: Uint8Array, length: number]>(
    'int bind(int fd, const void *a, unsigned int n)',
  ),
  connect: declareChecked<[fd: number, address: Uint8Array, length: number]>(
    'int connect(int fd, const void *a, unsigned int n)',
  ),
  getsockname: declareChecked<[fd: number, address: Uint8Array, length: Uint8Array]>(
    'int getsockname(int fd, void *a, void *n)',
  ),
  setsockopt: declareChecked<[fd: number, level: number, option: number, value: Uint8Array, length: number]>(
    'int setsockopt(int fd, int l, int o, const void *v, unsigned int n)',
  ),
  getsockopt: declareChecked<[fd: number, level: number, option: number, value: Uint8Array, length: Uint8Array]>(
    'int getsockopt(int fd, int l, int o, void *v, void *n)',
  ),
  send: declareChecked<[fd: number, data: Uint8Array, length: number, flags: number]>(
    'long send(int fd, const void *b, size_t n, int f)',
  ),
  epoll_create1: declareChecked<[flags: number]>('int epoll_create1(int f)'),
  epoll_ctl: declareChecked<[epoll: number, operation: number, fd: number, event: Uint8Array]>(
    'int epoll_ctl(int e, int o, int fd, void *ev)',
  ),
  timerfd_create: declareChecked<[clock: number, flags: number]>('int timerfd_create(int c, int f)'),
  timerfd_settime: declareChecked<[fd: number, flags: number, value: Uint8Array, old: null]>(
    'int timerfd_settime(int fd, int f, const void *v, void *o)',
  ),
  eventfd: declareChecked<[initial: number, flags: number]>('int eventfd(unsigned int i, int f)'),
  memfd_create: declareChecked<[name: string, flags: number]>('int memfd_create(const char *n, unsigned int f)'),
  inotify_init1: declareChecked<[flags: number]>('int inotify_init1(int f)'),
  inotify_add_watch: declareChecked<[fd: number, path: string, events: number]>(
    'int inotify_add_watch(int fd, const char *p, uint32_t m)',
  ),
  clock_gettime: declareChecked<[clock: number, time: Uint8Array]>('int clock_gettime(int c, void *t)'),
  write: declareChecked<[fd: number, data: Uint8Array, length: number]>('long write(int fd, const void *b, size_t n)'),
  /** Returns the address, or MAP_FAILED (all bits set) on failure. */
  mmap: library.func('void *mmap(intptr_t a, size_t n, int p, int f, int fd, long o)') as (
    address: number,
    length: number,
    protection: number,
    flags: number,
    fd: number,
    offset: number,
  ) => bigint,
  munmap: declareChecked<[address: bigint, length: number]>('int munmap(void *a, size_t n)'),
  open_tree: declareChecked<[call: number, at: number, path: string, flags: number]>(
    'long syscall(long n, long at, const char *p, long fl)',
  ),
  seccomp: declareChecked<[call: number, operation: number, flags: number, program: Uint8Array]>(
    'long syscall(long n, long op, long fl, const void *p)',
  ),
  move_mount: declareChecked<[call: number, fromAt: number, from: string, toAt: number, to: string, flags: number]>(
    'long syscall(long n, long fa, const char *f, long ta, const char *t, long fl)',
  ),
  // The C library of Debian 12 has no wrappers for these two.
  fspick: declareChecked<[call: number, at: number, path: string, flags: number]>(
    'long syscall(long n, long at, const char *p, long fl)',
  ),
  fsconfig: declareChecked<
    [call: number, fd: number, command: number, key: NullableString, value: NullableString, aux: number]
  >('long syscall(long n, long fd, long cmd, const char *key, const char *value, long aux)'),
} as const;

/** Calls that fail routinely (EAGAIN, EINTR). They return -1 and set `lastErrno()`. */
export const libcUnchecked = {
  recv: declareUnchecked<[fd: number, into: Uint8Array, length: number, flags: number]>(
    'long recv(int fd, void *b, size_t n, int f)',
  ),
  recvmmsg: declareUnchecked<[fd: number, headers: Uint8Array, count: number, flags: number, timeout: null]>(
    'int recvmmsg(int fd, void *m, unsigned int n, int f, void *t)',
  ),
  sendmmsg: declareUnchecked<[fd: number, headers: Uint8Array, count: number, flags: number]>(
    'int sendmmsg(int fd, void *m, unsigned int n, int f)',
  ),
  send: declareUnchecked<[fd: number, data: Uint8Array, length: number, flags: number]>(
    'long send(int fd, const void *b, size_t n, int f)',
  ),
  sendto: declareUnchecked<
    [fd: number, data: Uint8Array, length: number, flags: number, address: Uint8Array, addressLength: number]
  >('long sendto(int fd, const void *b, size_t n, int f, const void *a, unsigned int l)'),
  read: declareUnchecked<[fd: number, into: Uint8Array, length: number]>('long read(int fd, void *b, size_t n)'),
  poll: declareUnchecked<[fds: Uint8Array, count: number, timeoutMs: number]>(
    'int poll(void *f, unsigned long n, int t)',
  ),
  flock: declareUnchecked<[fd: number, operation: number]>('int flock(int fd, int op)'),
  fcntl: declareUnchecked<[fd: number, command: number, value: number]>('int fcntl(int fd, int c, long v)'),
  epoll_wait: declareUnchecked<[epoll: number, events: Uint8Array, count: number, timeoutMs: number]>(
    'int epoll_wait(int e, void *ev, int n, int t)',
  ),
  bpf: declareUnchecked<[call: number, command: number, attributes: Uint8Array, length: number]>(
    'long syscall(long n, long cmd, void *a, long size)',
  ),
} as const;

/** The xattr(7) calls that do not follow symlinks. They return -1 and set `lastErrno()` if the attribute is missing. */
export const libcAttributes = {
  llistxattr: declareUnchecked<[path: string, names: Uint8Array, length: number]>(
    'long llistxattr(const char *p, void *l, size_t n)',
  ),
  lgetxattr: declareUnchecked<[path: string, name: string, value: Uint8Array, length: number]>(
    'long lgetxattr(const char *p, const char *a, void *v, size_t n)',
  ),
  lremovexattr: declareUnchecked<[path: string, name: string]>('int lremovexattr(const char *p, const char *a)'),
} as const;

/** The numbers of pidfd_open(2) and pidfd_getfd(2), which are the same on x86-64 and arm64. */
export const SYS_PIDFD = { OPEN: 434, GETFD: 438 } as const;

/** Bindings for pidfds. They return -1 on a kernel that lacks them. */
export const libcPidfd = {
  open: declareUnchecked<[systemCall: number, pid: number, flags: number]>(
    'long syscall(long n, long pid, long flags)',
  ),
  getfd: declareUnchecked<[systemCall: number, pidfd: number, fd: number, flags: number]>(
    'long syscall(long n, long pidfd, long fd, long flags)',
  ),
  ioctl: declareUnchecked<[fd: number, request: number, data: Uint8Array]>(
    'int ioctl(int fd, unsigned long r, void *d)',
  ),
} as const;

/** Change the credentials of the calling thread. The wrappers of the C library would change those of all threads. */
export const libcCredentials = {
  /** Returns -1 on failure. */
  setgroups: declareUnchecked<[systemCall: number, count: number, groups: Uint32Array]>(
    'long syscall(long n, long count, const void *groups)',
  ),
  /** Calls setresuid(2) or setresgid(2). */
  setIds: declareChecked<[systemCall: number, real: number, effective: number, saved: number]>(
    'long syscall(long n, long r, long e, long s)',
  ),
} as const;

/** The posix_spawn(3) functions, which return an errno, and waitpid(2). */
export const libcProcesses = {
  posix_spawn: declareUnchecked<
    [
      pid: Uint8Array,
      path: string,
      actions: Uint8Array,
      attributes: Uint8Array,
      argv: readonly NullableString[],
      env: readonly NullableString[],
    ]
  >('int posix_spawn(void *i, const char *p, void *f, void *a, const char **v, const char **e)'),
  posix_spawn_file_actions_init: declareUnchecked<[actions: Uint8Array]>('int posix_spawn_file_actions_init(void *f)'),
  posix_spawn_file_actions_adddup2: declareUnchecked<[actions: Uint8Array, from: number, to: number]>(
    'int posix_spawn_file_actions_adddup2(void *f, int a, int b)',
  ),
  posix_spawn_file_actions_addopen: declareUnchecked<
    [actions: Uint8Array, fd: number, path: string, flags: number, mode: number]
  >('int posix_spawn_file_actions_addopen(void *f, int a, const char *p, int o, unsigned int m)'),
  posix_spawn_file_actions_destroy: declareUnchecked<[actions: Uint8Array]>(
    'int posix_spawn_file_actions_destroy(void *f)',
  ),
  posix_spawnattr_init: declareUnchecked<[attributes: Uint8Array]>('int posix_spawnattr_init(void *a)'),
  posix_spawnattr_setflags: declareUnchecked<[attributes: Uint8Array, flags: number]>(
    'int posix_spawnattr_setflags(void *a, short f)',
  ),
  posix_spawnattr_setsigdefault: declareUnchecked<[attributes: Uint8Array, signals: Uint8Array]>(
    'int posix_spawnattr_setsigdefault(void *a, const void *s)',
  ),
  posix_spawnattr_destroy: declareUnchecked<[attributes: Uint8Array]>('int posix_spawnattr_destroy(void *a)'),
  waitpid: declareUnchecked<[pid: number, status: Uint8Array, options: number]>('int waitpid(int p, void *s, int o)'),
} as const;
