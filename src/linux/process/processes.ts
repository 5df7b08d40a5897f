import { existsSync, fstatSync, readdirSync, readFileSync, readlinkSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { groupBy } from '../../collections/group-by.ts';
import { readOrDefault } from '../fs/read-or-default.ts';

/** A process of /proc; `startTicks` tells it from a later one with the same pid. */
export interface ProcessInfo {
  readonly pid: number;
  readonly parent: number;
  readonly session: number;
  readonly startTicks: string;
  readonly command: string;
  readonly state: string;
}

/** All processes that can be seen. */
export function listProcesses(): ProcessInfo[] {
  const processes: ProcessInfo[] = [];
  for (const name of readdirSync('/proc')) {
    const pid = Number(name);
    const info = Number.isInteger(pid) ? readProcess(pid) : undefined;
    if (info !== undefined) processes.push(info);
  }
  return processes;
}

/** The pid that the kernel assigned most recently. */
export function lastPid(): number {
  return Number(readFileSync('/proc/loadavg', 'utf8').trim().split(' ').at(-1));
}

/** The processes that were created after pid `after`, up to pid `upTo`. The range may wrap around. */
export function processesBetween(after: number, upTo: number): ProcessInfo[] {
  const isInRange = (pid: number): boolean =>
    after <= upTo ? pid > after && pid <= upTo : pid > after || pid <= upTo;
  return readdirSync('/proc')
    .map(Number)
    .filter(isInRange)
    .flatMap((pid) => readProcess(pid) ?? []);
}

/** Its parent, grandparent and so on, without this process and its ancestors. */
export function listAncestors({ parent }: Pick<ProcessInfo, 'parent'>): readonly ProcessInfo[] {
  const info = parent === process.pid ? undefined : readProcess(parent);
  return info === undefined ? [] : [info, ...listAncestors(info)];
}

/** What is known of one process; undefined when there is none (any more). */
export function readProcess(pid: number): ProcessInfo | undefined {
  const stat = readOrDefault(null, () => readFileSync(`/proc/${pid.toString()}/stat`, 'utf8'));
  if (stat === null) return undefined; // it ended meanwhile
  // proc(5): the name is in brackets and may hold anything
  const close = stat.lastIndexOf(')');
  const fields = stat.slice(close + 2).split(' ');
  return {
    pid,
    command: stat.slice(stat.indexOf('(') + 1, close),
    state: fields[0] ?? '?',
    parent: Number(fields[1]),
    session: Number(fields[3]),
    startTicks: fields[19] ?? '',
  };
}

/** How it was called: proc(5), cmdline. None of one that has ended, or of a thread of the kernel's. */
export function readArgv(pid: number): readonly string[] {
  const read = (): string => readFileSync(`/proc/${pid.toString()}/cmdline`, 'utf8');
  const args = readOrDefault('', read).split('\0');
  // each word ends with a zero; in a title that a process has given itself the last may not
  return args.at(-1) === '' ? args.slice(0, -1) : args;
}

/** Is it still this process, and alive? */
export function isAlive({ pid, startTicks }: Pick<ProcessInfo, 'pid' | 'startTicks'>): boolean {
  const current = readProcess(pid);
  return current?.startTicks === startTicks && current.state !== 'Z';
}

/** Ticks of proc(5) are hundredths of a second on every machine that we run on. */
const TICK_MS = 10;

/** The CPU time of a process, of all below it, and of those children that have ended. */
export function processTreeCpuMs(root: number): number {
  const ticks = descendants(root, listProcesses()).map(({ pid }) => {
    const stat = readOrDefault('', () => readFileSync(`/proc/${pid.toString()}/stat`, 'utf8'));
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0);
  });
  return TICK_MS * ticks.reduce((sum, each) => sum + each, 0);
}

/** It, or one below it, runs or waits for a processor. */
export function isTreeRunnable(root: number): boolean {
  return descendants(root, listProcesses()).some(({ state }) => state === 'R');
}

/** PF_EXITING, linux/sched.h */
const PF_EXITING = 4;
/** The bit of SIGKILL in a set of signals */
const SIGKILL_BIT = 1n << 8n;

/** It has been killed, or is at its end: nothing keeps it any more. */
export function isExiting({ pid }: Pick<ProcessInfo, 'pid'>): boolean {
  const read = (name: string): string =>
    readOrDefault('', () => readFileSync(`/proc/${pid.toString()}/${name}`, 'utf8'));
  const stat = read('stat');
  const flags = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[6] ?? PF_EXITING);
  if ((flags & PF_EXITING) !== 0) return true;
  const pending = [...read('status').matchAll(/^(?:Sig|Shd)Pnd:\s+([0-9a-f]+)$/gm)];
  return pending.some(([, signals = '0']) => (BigInt(`0x${signals}`) & SIGKILL_BIT) !== 0n);
}

/** Does it handle this signal, so that it does not end by it? */
export function handlesSignal(pid: number, signal: NodeJS.Signals): boolean {
  const status = readOrDefault('', () => readFileSync(`/proc/${pid.toString()}/status`, 'utf8'));
  const caught = BigInt(`0x${/^SigCgt:\s+([0-9a-f]+)$/m.exec(status)?.[1] ?? '0'}`);
  return ((caught >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

/** Stopped by a signal, or frozen with its cgroup (version 2, cgroups(7)): it does nothing, and has not ended. */
export function isSuspended(pid: number): boolean {
  if (['T', 't'].includes(readProcess(pid)?.state ?? '')) return true;
  const groups = readOrDefault('', () => readFileSync(`/proc/${pid.toString()}/cgroup`, 'utf8'));
  const group = /^0::(.*)$/mu.exec(groups)?.[1];
  if (group === undefined) return false;
  const path = join('/sys/fs/cgroup', group, 'cgroup.events');
  return /^frozen 1$/mu.test(readOrDefault('', () => readFileSync(path, 'utf8')));
}

/** To this very process; one that has ended is as good as one that got the signal. */
export function sendSignal(
  target: Pick<ProcessInfo, 'pid' | 'startTicks'>,
  signal: NodeJS.Signals,
): void {
  if (!isAlive(target)) return;
  try {
    process.kill(target.pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** The namespace of a process as the kernel names it, e.g. `net:[4026531840]`; undefined when it may not be seen. */
export function readNamespaceId(
  pid: number | 'self',
  kind: 'net' | 'pid' | 'mnt' | 'uts',
): string | undefined {
  return readOrDefault(undefined, () => readlinkSync(`/proc/${pid.toString()}/ns/${kind}`));
}

/** `root` and everything below it in the tree of processes. */
export function descendants(root: number, all: readonly ProcessInfo[]): ProcessInfo[] {
  const children = groupBy(all, ({ parent }) => parent);
  const found = all.filter((info) => info.pid === root);
  for (let i = 0; i < found.length; i++) found.push(...(children.get(found[i]?.pid ?? 0) ?? []));
  return found;
}

/**
 * The processes in a network namespace, of any other namespace; never this one, which goes there at times. By pid.
 * A process that ended and was not yet reaped is in none.
 */
export function processesInNetns(netnsFd: number): ProcessInfo[] {
  return processesByNetnsInode(fstatSync(netnsFd).ino);
}

/** As processesIn: the processes in the network namespace of process `pid`. @throws when that has ended */
export function processesSharingNetns(pid: number): ProcessInfo[] {
  return processesByNetnsInode(statSync(`/proc/${pid.toString()}/ns/net`).ino);
}

function processesByNetnsInode(ino: number): ProcessInfo[] {
  return listProcesses()
    .filter(({ pid }) => pid !== process.pid && netnsInode(pid) === ino)
    .sort((a, b) => a.pid - b.pid);
}

function netnsInode(pid: number): number | undefined {
  return readOrDefault(undefined, () => statSync(`/proc/${pid.toString()}/ns/net`).ino);
}

/** Does anything listen at this TCP port, in the network namespace of that process? As proc(5) has it in net/tcp. */
export function isListening(pid: number | null, port: number): boolean {
  const local = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  return ['tcp', 'tcp6'].some((name) => {
    const path = `/proc/${String(pid)}/net/${name}`;
    if (!existsSync(path)) return false;
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n').slice(1);
    return lines.some((line) => {
      const [, address = '', , state] = line.trim().split(/\s+/);
      return address.endsWith(local) && state === LISTEN;
    });
  });
}

/** TCP_LISTEN, include/net/tcp_states.h */
const LISTEN = '0A';
