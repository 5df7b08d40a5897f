import { closeSync, constants, fchmodSync, fchownSync, openSync, rmSync, symlinkSync } from 'node:fs';
import { errorCode } from '../../errors/chaos-error.ts';
import { libc, libcCredentials, O } from '../syscall/libc.ts';
import { CLONE } from '../syscall/namespaces.ts';
import { findExecutable } from './launcher.ts';
import { VforkProcess } from './vfork.ts';

/** From asm-generic/ioctls.h and linux/prctl.h. */
const TIOCGPTN = 0x80045430;
const TIOCSPTLCK = 0x40045431;
const PR_SET_DUMPABLE = 4;

const SYSTEM_CALL =
  process.arch === 'arm64'
    ? { setgroups: 159, setresuid: 147, setresgid: 149 }
    : { setgroups: 116, setresuid: 117, setresgid: 119 };

export interface TerminalUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

export interface TerminalProcess {
  readonly child: VforkProcess;
  /** The non-blocking end from which the output is read. Closing it sends SIGHUP to the process. */
  readonly masterFd: number;
  /** The process's end. While it is open, reading the master does not fail. */
  readonly slaveFd: number;
}

/**
 * Starts a program as Docker starts the command of a container with a terminal: in a new session and cgroup namespace,
 * with a new pseudoterminal (pty(7)) as its controlling terminal, standard streams and /dev/console. Node's own spawn can set neither
 * a controlling terminal nor supplementary groups. Call this in the namespaces of the node.
 * @throws if the program cannot be started
 */
export function spawnOnTerminal(
  argv: readonly string[],
  env: Readonly<Record<string, string>>,
  user: TerminalUser | undefined,
): TerminalProcess {
  const { path, ...ends } = openTerminal(user);
  try {
    useAsConsole(path);
    return { child: inNewCgroupNamespace(() => withRealUser(user, () => execute(argv, env, path))), ...ends };
  } catch (error) {
    closeSync(ends.slaveFd);
    closeSync(ends.masterFd);
    throw error;
  }
}

/** Creates a pseudoterminal that belongs to the user. Call this in the node's namespaces. */
export function openTerminal(
  user: TerminalUser | undefined,
): Omit<TerminalProcess, 'child'> & { readonly path: string } {
  const flags = constants.O_RDWR | constants.O_NOCTTY;
  using opened = new DisposableStack();
  const masterFd = opened.adopt(openSync('/dev/ptmx', flags | O.NONBLOCK), closeSync);
  const number = new Int32Array(1);
  libc.ioctlWithData(masterFd, TIOCSPTLCK, number);
  libc.ioctlWithData(masterFd, TIOCGPTN, number);
  const terminal = `/dev/pts/${String(number[0])}`;
  const slaveFd = opened.adopt(openSync(terminal, flags), closeSync);
  // A daemon may open /dev/stderr after it has changed its user.
  fchmodSync(slaveFd, 0o622);
  if (user !== undefined) fchownSync(slaveFd, user.uid, -1);
  // The caller now owns both ends.
  opened.move();
  return { path: terminal, masterFd, slaveFd };
}

export function useAsConsole(terminal: string): void {
  rmSync('/dev/console', { force: true });
  symlinkSync(terminal, '/dev/console');
}

/** Like execvp(3), this searches the PATH and runs a script without a `#!` line with the shell. */
function execute(
  [program = '', ...args]: readonly string[],
  env: Readonly<Record<string, string>>,
  terminal: string,
): VforkProcess {
  const path = findExecutable(program, env);
  if (path === undefined) throw new Error(`${program}: not found, or not executable`);
  try {
    return new VforkProcess(path, [program, ...args], env, { terminal });
  } catch (error) {
    if (errorCode(error) !== 'ENOEXEC') throw error;
    return new VforkProcess('/bin/sh', ['/bin/sh', path, ...args], env, { terminal });
  }
}

function inNewCgroupNamespace<T>(body: () => T): T {
  libc.unshare(CLONE.NEWCGROUP);
  try {
    return body();
  } finally {
    // A sandbox has no permission to return to the host's namespace. Another new one serves the same purpose.
    libc.unshare(CLONE.NEWCGROUP);
  }
}

/**
 * Changes the real IDs and the groups of this thread for the duration of `body`. The effective IDs stay, and with them
 * the privilege to change back. The child makes the real IDs its effective IDs.
 */
function withRealUser<T>(user: TerminalUser | undefined, body: () => T): T {
  if (user === undefined) return body();
  const original = { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0, groups: process.getgroups?.() ?? [] };
  try {
    setRealUser(user);
    return body();
  } finally {
    setRealUser(original);
    // The child changed its user while it shared this process's memory, which has cleared the flag.
    libc.prctl(PR_SET_DUMPABLE, 1, 0, 0, 0);
  }
}

function setRealUser({ uid, gid, groups }: TerminalUser): void {
  // A user namespace without subordinate IDs does not allow this call, and has no other groups.
  libcCredentials.setgroups(SYSTEM_CALL.setgroups, groups.length, Uint32Array.from(groups));
  libcCredentials.setIds(SYSTEM_CALL.setresgid, gid, -1, -1);
  libcCredentials.setIds(SYSTEM_CALL.setresuid, uid, -1, -1);
}
