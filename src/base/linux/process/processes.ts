import { fstatSync, openSync, readdirSync, readlinkSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { catchError } from '../../errors/catch-error.ts';
import { sumBy } from '../../collections/lists.ts';
import { readOrDefault, readTextOrEmpty } from '../fs/read-or-default.ts';
import { listSocketInodes, listTcpListeners } from '../socket/listening-sockets.ts';
import { isInSignalMask, readProcFile, splitStatFields } from './process-details.ts';

/** A process from /proc. `startTicks` distinguishes it from a later process with the same pid. */
export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly sessionId: number;
  readonly startTicks: string;
  readonly command: string;
  readonly state: string;
}

/** Lists all visible processes. */
export function listProcesses(): ProcessInfo[] {
  return readProcesses(Number.isInteger);
}

function readProcesses(isWanted: (pid: number) => boolean): ProcessInfo[] {
  return listPids()
    .filter(isWanted)
    .flatMap((pid) => readProcess(pid) ?? []);
}

export function listPids(): number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

/** The file is polled, so it stays open. */
let loadavgFd: number | undefined;
const loadavgBuffer = Buffer.alloc(128);

/** Returns the pid that the kernel assigned most recently. */
export function lastPid(): number {
  loadavgFd ??= openSync('/proc/loadavg', 'r');
  const text = loadavgBuffer.toString('latin1', 0, readSync(loadavgFd, loadavgBuffer, 0, loadavgBuffer.length, 0));
  return Number(text.slice(text.lastIndexOf(' ')));
}

/** Returns the processes that were created after pid `after`, up to pid `upTo`. The range may wrap around. */
export function processesBetween(after: number, upTo: number): ProcessInfo[] {
  return readProcesses((pid) => (after <= upTo ? pid > after && pid <= upTo : pid > after || pid <= upTo));
}

/** Returns a process's parent, grandparent and so on, excluding this process and its ancestors. */
export function listAncestors({ parent }: Pick<ProcessInfo, 'parent'>): readonly ProcessInfo[] {
  const info = parent === process.pid ? undefined : readProcess(parent);
  return info === undefined ? [] : [info, ...listAncestors(info)];
}

/** Returns undefined if the process does not exist. */
export function readProcess(pid: number): ProcessInfo | undefined {
  const stat = readProcFile(pid, 'stat');
  if (stat === '') return undefined;
  const fields = splitStatFields(stat);
  return {
    pid,
    command: stat.slice(stat.indexOf('(') + 1, stat.lastIndexOf(')')),
    state: fields[0] ?? '?',
    parent: Number(fields[1]),
    sessionId: Number(fields[3]),
    startTicks: fields[19] ?? '',
  };
}

/** Reads /proc/<pid>/cmdline. The result is empty for an exited process or a kernel thread. */
export function readArgv(pid: number): readonly string[] {
  const args = readProcFile(pid, 'cmdline').split('\0');
  // Each argument ends with a NUL. The last NUL may be missing if the process has set its own title.
  return args.at(-1) === '' ? args.slice(0, -1) : args;
}

/** Returns true if the pid has not been reused and the process is not a zombie. */
export function isAlive({ pid, startTicks }: Pick<ProcessInfo, 'pid' | 'startTicks'>): boolean {
  const current = readProcess(pid);
  return current?.startTicks === startTicks && current.state !== 'Z';
}

/** The ticks of proc(5) are 1/100 s on every supported machine. */
const TICK_MS = 10;

/** Returns the CPU time of a process and its descendants, including children that have exited. */
export function processTreeCpuMs(root: number): number {
  // The fields are utime, stime, cutime and cstime.
  const ticks = descendants(root, listProcesses()).flatMap(({ pid }) =>
    splitStatFields(readProcFile(pid, 'stat')).slice(11, 15),
  );
  return TICK_MS * sumBy(ticks, Number);
}

/** From linux/sched.h. */
const PF_EXITING = 4;

/** Returns true if the process is exiting or has a pending SIGKILL. */
export function isExiting({ pid }: Pick<ProcessInfo, 'pid'>): boolean {
  const flags = Number(splitStatFields(readProcFile(pid, 'stat'))[6] ?? PF_EXITING);
  if ((flags & PF_EXITING) !== 0) return true;
  return isInSignalMask(pid, 'SigPnd', 'SIGKILL') || isInSignalMask(pid, 'ShdPnd', 'SIGKILL');
}

/** Returns true if the process has a handler for this signal. */
export function handlesSignal(pid: number, signal: NodeJS.Signals): boolean {
  return isInSignalMask(pid, 'SigCgt', signal);
}

/** Returns true if the process is stopped by a signal or frozen by cgroup v2 (cgroups(7)). */
export function isSuspended(pid: number): boolean {
  if (['T', 't'].includes(readProcess(pid)?.state ?? '')) return true;
  const group = /^0::(.*)$/mu.exec(readProcFile(pid, 'cgroup'))?.[1];
  if (group === undefined) return false;
  const path = join('/sys/fs/cgroup', group, 'cgroup.events');
  return /^frozen 1$/mu.test(readTextOrEmpty(path));
}

/** Sends a signal, unless the process has exited or its pid has been reused. */
export function sendSignal(target: Pick<ProcessInfo, 'pid' | 'startTicks'>, signal: NodeJS.Signals | number): void {
  if (!isAlive(target)) return;
  catchError('ESRCH', () => process.kill(target.pid, signal));
}

/**
 * Returns the kernel's name for a process's namespace, such as `net:[4026531840]`, or undefined if it is not
 * accessible.
 */
export function readNamespaceId(
  pid: number | 'self',
  kind: 'net' | 'pid' | 'mnt' | 'uts' | 'cgroup',
): string | undefined {
  return readOrDefault(undefined, () => readlinkSync(`/proc/${pid}/ns/${kind}`));
}

/** Returns `root` and all its descendants. */
export function descendants(root: number, all: readonly ProcessInfo[]): ProcessInfo[] {
  const children = Map.groupBy(all, ({ parent }) => parent);
  const found = all.filter((info) => info.pid === root);
  for (let i = 0; i < found.length; i++) found.push(...(children.get(found[i]?.pid ?? 0) ?? []));
  return found;
}

/**
 * Returns the processes in a network namespace, sorted by pid, regardless of their other namespaces. It excludes
 * zombies, and this process, which enters namespaces temporarily.
 */
export function processesInNetns(netnsFd: number): ProcessInfo[] {
  return processesByNetnsInode(fstatSync(netnsFd).ino);
}

/** Like `processesInNetns`, but includes the node's processes in nested network namespaces (`ip netns exec`). */
export function processesInNode(
  { netnsFd, initPid }: { readonly netnsFd: number; readonly initPid: number | null },
  all?: readonly ProcessInfo[],
): ProcessInfo[] {
  const { ino } = fstatSync(netnsFd);
  const ofInit = initPid !== null && netnsInode(initPid) === ino ? readNamespaceId(initPid, 'pid') : undefined;
  // A container may share the PID namespace of the host.
  const namespace = ofInit === readNamespaceId('self', 'pid') ? undefined : ofInit;
  const isInNode = (pid: number): boolean =>
    pid !== process.pid &&
    (netnsInode(pid) === ino ||
      (namespace !== undefined && readNamespaceId(pid, 'pid') === namespace && readProcess(pid)?.state !== 'Z'));
  return (all?.filter(({ pid }) => isInNode(pid)) ?? readProcesses(isInNode)).sort((a, b) => a.pid - b.pid);
}

/**
 * Like `processesInNetns`, for the network namespace of process `pid`.
 * @throws if that process has exited
 */
export function processesSharingNetns(pid: number): ProcessInfo[] {
  return processesByNetnsInode(statSync(`/proc/${pid}/ns/net`).ino);
}

/** Returns false for a process that has exited, even if another process has its pid now. */
export function isInNetns(pid: number, netnsFd: number): boolean {
  return netnsInode(pid) === fstatSync(netnsFd).ino;
}

function processesByNetnsInode(ino: number): ProcessInfo[] {
  return readProcesses((pid) => pid !== process.pid && netnsInode(pid) === ino).sort((a, b) => a.pid - b.pid);
}

function netnsInode(pid: number): number | undefined {
  return readOrDefault(undefined, () => statSync(`/proc/${pid}/ns/net`).ino);
}

/** Returns true if a socket listens on this TCP port in the process's network namespace. See net/tcp in proc(5). */
export function isListening(pid: number | null, port: number): boolean {
  return pid !== null && listTcpListeners(pid).some((each) => each.port === port);
}

/**
 * Returns true if a socket in the process's network namespace listens on a TCP port, or waits for datagrams on a UDP
 * port below the ephemeral range. The name server at 127.0.0.11 does not count.
 */
export function isServing(pid: number): boolean {
  const read = (name: string): string => readTextOrEmpty(`/proc/${pid}/net/${name}`);
  return (
    ['tcp', 'tcp6'].some((name) => /^ *\d+: (?!0B00007F:)\S+ \S+ 0A /mu.test(read(name))) ||
    ['udp', 'udp6'].some((name) => /^ *\d+: (?!0B00007F:)\w+:[0-7]\w+ \S+ 07 /mu.test(read(name)))
  );
}

/** Returns true if the process itself has a socket open that listens on this TCP port. */
export function ownsListeningSocket(pid: number, port: number): boolean {
  const inodes = listSocketInodes(pid);
  return listTcpListeners(pid).some((each) => each.port === port && inodes.includes(each.inode));
}

/** Returns a process, the members of the session that it leads, and their descendants. A process may appear twice. */
export function sessionTree(leader: number, all: readonly ProcessInfo[]): readonly ProcessInfo[] {
  return all
    .filter(({ pid, sessionId }) => pid === leader || sessionId === leader)
    .flatMap(({ pid }) => descendants(pid, all));
}
