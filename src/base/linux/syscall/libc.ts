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

export interface SystemCalls {
  readonly unshare: (flags: number) => number;
  readonly setns: (fd: number, type: number) => number;
  readonly mount: (
    source: NullableString,
    target: string,
    type: NullableString,
    flags: number,
    data: NullableString,
  ) => number;
  readonly umount2: (target: string, flags: number) => number;
  readonly pivot_root: (newRoot: string, putOld: string) => number;
  readonly pipe2: (fds: Uint8Array, flags: number) => number;
  readonly mknod: (path: string, mode: number, device: number) => number;
  readonly chdir: (path: string) => number;
  readonly fchdir: (fd: number) => number;
  readonly sethostname: (name: string, length: number) => number;
  readonly setdomainname: (name: string, length: number) => number;
  readonly chown: (path: string, uid: number, gid: number) => number;
  readonly lsetxattr: (path: string, name: string, value: Uint8Array, length: number, flags: number) => number;
  /** Like rename(2), with flags and with paths relative to open directories. */
  readonly renameat2: (fromAt: number, from: string, toAt: number, to: string, flags: number) => number;
  readonly prctl: (option: number, a: number, b: number, c: number, d: number) => number;
  readonly prlimit: (pid: number, resource: number, limits: BigUint64Array, old: null) => number;
  readonly sched_setscheduler: (thread: number, policy: number, parameters: Uint8Array) => number;
  readonly close: (fd: number) => number;
  readonly syncfs: (fd: number) => number;
  readonly ioctl: (fd: number, request: number, value: number) => number;
  readonly ioctlWithData: (fd: number, request: number, data: ArrayBufferView) => number;
  readonly dup3: (from: number, to: number, flags: number) => number;
  readonly socket: (domain: number, type: number, protocol: number) => number;
  readonly bind: (fd: number, address: Uint8Array, length: number) => number;
  readonly connect: (fd: number, address: Uint8Array, length: number) => number;
  readonly getsockname: (fd: number, address: Uint8Array, length: Uint8Array) => number;
  readonly setsockopt: (fd: number, level: number, option: number, value: Uint8Array, length: number) => number;
  readonly getsockopt: (fd: number, level: number, option: number, value: Uint8Array, length: Uint8Array) => number;
  readonly send: (fd: number, data: Uint8Array, length: number, flags: number) => number;
  readonly epoll_create1: (flags: number) => number;
  readonly epoll_ctl: (epoll: number, operation: number, fd: number, event: Uint8Array) => number;
  readonly timerfd_create: (clock: number, flags: number) => number;
  readonly timerfd_settime: (fd: number, flags: number, value: Uint8Array, old: null) => number;
  readonly eventfd: (initial: number, flags: number) => number;
  readonly memfd_create: (name: string, flags: number) => number;
  readonly inotify_init1: (flags: number) => number;
  readonly inotify_add_watch: (fd: number, path: string, events: number) => number;
  readonly clock_gettime: (clock: number, time: Uint8Array) => number;
  readonly write: (fd: number, data: Uint8Array, length: number) => number;
  /** Returns the address, or MAP_FAILED (all bits set) on failure. */
  readonly mmap: (
    address: number,
    length: number,
    protection: number,
    flags: number,
    fd: number,
    offset: number,
  ) => bigint;
  readonly munmap: (address: bigint, length: number) => number;
  readonly open_tree: (call: number, at: number, path: string, flags: number) => number;
  readonly move_mount: (call: number, fromAt: number, from: string, toAt: number, to: string, flags: number) => number;
  readonly seccomp: (call: number, operation: number, flags: number, program: Uint8Array) => number;
  readonly fspick: (call: number, at: number, path: string, flags: number) => number;
  readonly fsconfig: (
    call: number,
    fd: number,
    command: number,
    key: NullableString,
    value: NullableString,
    aux: number,
  ) => number;
}

export const libc: SystemCalls = {
  unshare: declareChecked('int unshare(int flags)'),
  setns: declareChecked('int setns(int fd, int type)'),
  mount: declareChecked('int mount(const char *s, const char *t, const char *f, unsigned long flags, const char *d)'),
  umount2: declareChecked('int umount2(const char *t, int flags)'),
  pivot_root: declareChecked('int pivot_root(const char *n, const char *o)'),
  pipe2: declareChecked('int pipe2(void *f, int fl)'),
  mknod: declareChecked('int mknod(const char *p, unsigned int m, unsigned long d)'),
  chdir: declareChecked('int chdir(const char *p)'),
  fchdir: declareChecked('int fchdir(int fd)'),
  sethostname: declareChecked('int sethostname(const char *n, size_t l)'),
  setdomainname: declareChecked('int setdomainname(const char *n, size_t l)'),
  chown: declareChecked('int chown(const char *p, int u, int g)'),
  lsetxattr: declareChecked('int lsetxattr(const char *p, const char *a, const void *v, size_t n, int f)'),
  renameat2: declareChecked('int renameat2(int d, const char *o, int e, const char *n, unsigned int f)'),
  prctl: declareChecked('int prctl(int o, unsigned long a, unsigned long b, unsigned long c, unsigned long d)'),
  prlimit: declareChecked('int prlimit(int p, int r, const void *n, void *o)'),
  sched_setscheduler: declareChecked('int sched_setscheduler(int t, int p, const void *a)'),
  close: declareChecked('int close(int fd)'),
  syncfs: declareChecked('int syncfs(int fd)'),
  ioctl: declareChecked('int ioctl(int fd, unsigned long r, long v)'),
  ioctlWithData: declareChecked('int ioctl(int fd, unsigned long r, void *d)'),
  dup3: declareChecked('int dup3(int o, int n, int f)'),
  socket: declareChecked('int socket(int d, int t, int p)'),
  bind: declareChecked('int bind(int fd, const void *a, unsigned int n)'),
  connect: declareChecked('int connect(int fd, const void *a, unsigned int n)'),
  getsockname: declareChecked('int getsockname(int fd, void *a, void *n)'),
  setsockopt: declareChecked('int setsockopt(int fd, int l, int o, const void *v, unsigned int n)'),
  getsockopt: declareChecked('int getsockopt(int fd, int l, int o, void *v, void *n)'),
  send: declareChecked('long send(int fd, const void *b, size_t n, int f)'),
  epoll_create1: declareChecked('int epoll_create1(int f)'),
  epoll_ctl: declareChecked('int epoll_ctl(int e, int o, int fd, void *ev)'),
  timerfd_create: declareChecked('int timerfd_create(int c, int f)'),
  timerfd_settime: declareChecked('int timerfd_settime(int fd, int f, const void *v, void *o)'),
  eventfd: declareChecked('int eventfd(unsigned int i, int f)'),
  memfd_create: declareChecked('int memfd_create(const char *n, unsigned int f)'),
  inotify_init1: declareChecked('int inotify_init1(int f)'),
  inotify_add_watch: declareChecked('int inotify_add_watch(int fd, const char *p, uint32_t m)'),
  clock_gettime: declareChecked('int clock_gettime(int c, void *t)'),
  write: declareChecked('long write(int fd, const void *b, size_t n)'),
  mmap: library.func('void *mmap(intptr_t a, size_t n, int p, int f, int fd, long o)') as SystemCalls['mmap'],
  munmap: declareChecked('int munmap(void *a, size_t n)'),
  open_tree: declareChecked('long syscall(long n, long at, const char *p, long fl)'),
  seccomp: declareChecked('long syscall(long n, long op, long fl, const void *p)'),
  move_mount: declareChecked('long syscall(long n, long fa, const char *f, long ta, const char *t, long fl)'),
  // The C library of Debian 12 has no wrappers for these two.
  fspick: declareChecked('long syscall(long n, long at, const char *p, long fl)'),
  fsconfig: declareChecked('long syscall(long n, long fd, long cmd, const char *key, const char *value, long aux)'),
};

/** Calls that fail routinely (EAGAIN, EINTR). They return -1 and set `lastErrno()`. */
export interface FallibleCalls {
  readonly recv: (fd: number, into: Uint8Array, length: number, flags: number) => number;
  readonly recvmmsg: (fd: number, headers: Uint8Array, count: number, flags: number, timeout: null) => number;
  readonly sendmmsg: (fd: number, headers: Uint8Array, count: number, flags: number) => number;
  readonly send: (fd: number, data: Uint8Array, length: number, flags: number) => number;
  readonly sendto: (
    fd: number,
    data: Uint8Array,
    length: number,
    flags: number,
    address: Uint8Array,
    addressLength: number,
  ) => number;
  readonly read: (fd: number, into: Uint8Array, length: number) => number;
  readonly poll: (fds: Uint8Array, count: number, timeoutMs: number) => number;
  readonly flock: (fd: number, operation: number) => number;
  readonly fcntl: (fd: number, command: number, value: number) => number;
  readonly epoll_wait: (epoll: number, events: Uint8Array, count: number, timeoutMs: number) => number;
  readonly bpf: (call: number, command: number, attributes: Uint8Array, length: number) => number;
}

export const libcUnchecked: FallibleCalls = {
  recv: declareUnchecked('long recv(int fd, void *b, size_t n, int f)'),
  recvmmsg: declareUnchecked('int recvmmsg(int fd, void *m, unsigned int n, int f, void *t)'),
  sendmmsg: declareUnchecked('int sendmmsg(int fd, void *m, unsigned int n, int f)'),
  send: declareUnchecked('long send(int fd, const void *b, size_t n, int f)'),
  sendto: declareUnchecked('long sendto(int fd, const void *b, size_t n, int f, const void *a, unsigned int l)'),
  read: declareUnchecked('long read(int fd, void *b, size_t n)'),
  poll: declareUnchecked('int poll(void *f, unsigned long n, int t)'),
  flock: declareUnchecked('int flock(int fd, int op)'),
  fcntl: declareUnchecked('int fcntl(int fd, int c, long v)'),
  epoll_wait: declareUnchecked('int epoll_wait(int e, void *ev, int n, int t)'),
  bpf: declareUnchecked('long syscall(long n, long cmd, void *a, long size)'),
};

/** The xattr(7) calls that do not follow symlinks. They return -1 and set `lastErrno()` if the attribute is missing. */
export interface AttributeCalls {
  readonly llistxattr: (path: string, names: Uint8Array, length: number) => number;
  readonly lgetxattr: (path: string, name: string, value: Uint8Array, length: number) => number;
  readonly lremovexattr: (path: string, name: string) => number;
}

export const libcAttributes: AttributeCalls = {
  llistxattr: declareUnchecked('long llistxattr(const char *p, void *l, size_t n)'),
  lgetxattr: declareUnchecked('long lgetxattr(const char *p, const char *a, void *v, size_t n)'),
  lremovexattr: declareUnchecked('int lremovexattr(const char *p, const char *a)'),
};

/** Bindings for pidfd_open(2) and its ioctl. Both return -1 on a kernel that lacks them. */
export interface PidfdCalls {
  readonly open: (systemCall: number, pid: number, flags: number) => number;
  readonly ioctl: (fd: number, request: number, data: Uint8Array) => number;
}

export const libcPidfd: PidfdCalls = {
  open: declareUnchecked('long syscall(long n, long pid, long flags)'),
  ioctl: declareUnchecked('int ioctl(int fd, unsigned long r, void *d)'),
};

/** Change the credentials of the calling thread. The wrappers of the C library would change those of all threads. */
export interface CredentialCalls {
  /** Returns -1 on failure. */
  readonly setgroups: (systemCall: number, count: number, groups: Uint32Array) => number;
  /** Calls setresuid(2) or setresgid(2). */
  readonly setIds: (systemCall: number, real: number, effective: number, saved: number) => number;
}

export const libcCredentials: CredentialCalls = {
  setgroups: declareUnchecked('long syscall(long n, long count, const void *groups)'),
  setIds: declareChecked('long syscall(long n, long r, long e, long s)'),
};

/** The posix_spawn(3) functions, which return an errno, and waitpid(2). */
export interface ProcessCalls {
  readonly posix_spawn: (
    pid: Uint8Array,
    path: string,
    actions: Uint8Array,
    attributes: Uint8Array,
    argv: readonly NullableString[],
    env: readonly NullableString[],
  ) => number;
  readonly posix_spawn_file_actions_init: (actions: Uint8Array) => number;
  readonly posix_spawn_file_actions_adddup2: (actions: Uint8Array, from: number, to: number) => number;
  readonly posix_spawn_file_actions_addopen: (
    actions: Uint8Array,
    fd: number,
    path: string,
    flags: number,
    mode: number,
  ) => number;
  readonly posix_spawn_file_actions_destroy: (actions: Uint8Array) => number;
  readonly posix_spawnattr_init: (attributes: Uint8Array) => number;
  readonly posix_spawnattr_setflags: (attributes: Uint8Array, flags: number) => number;
  readonly posix_spawnattr_setsigdefault: (attributes: Uint8Array, signals: Uint8Array) => number;
  readonly posix_spawnattr_destroy: (attributes: Uint8Array) => number;
  readonly waitpid: (pid: number, status: Uint8Array, options: number) => number;
}

export const libcProcesses: ProcessCalls = {
  posix_spawn: declareUnchecked(
    'int posix_spawn(void *i, const char *p, void *f, void *a, const char **v, const char **e)',
  ),
  posix_spawn_file_actions_init: declareUnchecked('int posix_spawn_file_actions_init(void *f)'),
  posix_spawn_file_actions_adddup2: declareUnchecked('int posix_spawn_file_actions_adddup2(void *f, int a, int b)'),
  posix_spawn_file_actions_addopen: declareUnchecked(
    'int posix_spawn_file_actions_addopen(void *f, int a, const char *p, int o, unsigned int m)',
  ),
  posix_spawn_file_actions_destroy: declareUnchecked('int posix_spawn_file_actions_destroy(void *f)'),
  posix_spawnattr_init: declareUnchecked('int posix_spawnattr_init(void *a)'),
  posix_spawnattr_setflags: declareUnchecked('int posix_spawnattr_setflags(void *a, short f)'),
  posix_spawnattr_setsigdefault: declareUnchecked('int posix_spawnattr_setsigdefault(void *a, const void *s)'),
  posix_spawnattr_destroy: declareUnchecked('int posix_spawnattr_destroy(void *a)'),
  waitpid: declareUnchecked('int waitpid(int p, void *s, int o)'),
};
