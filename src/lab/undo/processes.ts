import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, rmdirSync, writeFileSync, writeSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { withFile } from '../../base/linux/fs/with-file.ts';
import { catchError } from '../../base/errors/catch-error.ts';
import { unique } from '../../base/collections/lists.ts';
import { readArgv, isAlive, readProcess, sendSignal } from '../../base/linux/process/processes.ts';
import { readProcFile, readStatusField } from '../../base/linux/process/process-details.ts';
import type { FrozenCgroup, ProcessRef, UndoActionOf } from './undo-action.ts';

const DETACH_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 2;

/** The system calls that disk-slow delays. The list also identifies a strace process started by chaos. */
export const TRACED_CALLS = 'fsync,fdatasync,sync_file_range,msync,sync,syncfs';

/** Returns a label such as 'ospfd (pid 42)'. */
export function formatProcessName({ command, pid }: Pick<ProcessRef, 'command' | 'pid'>): string {
  return `${command} (pid ${pid})`;
}

/** The processes that each active fault keeps stopped with SIGSTOP. */
const stoppedByFault = new Map<object, readonly ProcessRef[]>();

/** Stops or continues processes for one fault. A process continues only when no other fault keeps it stopped. */
export function setStopped(fault: object, processes: readonly ProcessRef[], isStopped: boolean): void {
  if (isStopped) stoppedByFault.set(fault, processes);
  else stoppedByFault.delete(fault);
  const held = new Set([...stoppedByFault.values()].flat().map(({ pid }) => pid));
  for (const target of processes) sendSignal(target, held.has(target.pid) ? 'SIGSTOP' : 'SIGCONT');
}

export function resumeProcesses({ processes, group: cgroup }: UndoActionOf<'go-on'>): string {
  if (cgroup === null) setStopped(processes, processes, false);
  else thawCgroups(listFreezerDirectories(cgroup).filter((path) => existsSync(path)));
  return `${processes.map(formatProcessName).join(', ')} resumed`;
}

export function listFreezerDirectories({ directory, homes }: FrozenCgroup): readonly string[] {
  return unique(homes.map(([, home]) => resolve(home, directory)));
}

function thawCgroups(directories: readonly string[]): void {
  for (const directory of directories) writeFileSync(join(directory, 'cgroup.freeze'), '0');
  for (const directory of directories) {
    const members = readFileSync(join(directory, 'cgroup.procs'), 'utf8').split('\n');
    for (const pid of members.filter((line) => line !== '')) moveToCgroup(dirname(directory), Number(pid));
    // The cgroup may still have a process that is exiting or was just forked, or the cgroup of an overlapping fault.
    // A thawed cgroup has no effect, and it ends with the embedded kernel.
    catchError('EBUSY', () => rmdirSync(directory));
  }
}

/** Moves a process to a cgroup. Ignores a process that has just exited. */
export function moveToCgroup(directory: string, pid: number): void {
  withFile(join(directory, 'cgroup.procs'), 'w', (fd) => catchError('ESRCH', () => writeSync(fd, pid.toString())));
}

export async function detachTracers({ processes }: UndoActionOf<'untrace'>): Promise<string> {
  for (let waitedMs = 0; ; waitedMs += POLL_INTERVAL_MS) {
    const tracers = unique(processes.filter(isAlive).map(readTracerPid)).filter(isChaosTracer);
    if (tracers.length === 0) break;
    if (waitedMs >= DETACH_TIMEOUT_MS) throw new Error('strace did not detach');
    // strace detaches from its tracees on SIGTERM.
    if (waitedMs === 0) for (const pid of tracers) stopTracer(pid);
    await wait(POLL_INTERVAL_MS);
  }
  return `${processes.map(formatProcessName).join(', ')}: strace detached`;
}

function stopTracer(pid: number): void {
  const tracer = readProcess(pid);
  if (tracer !== undefined) sendSignal(tracer, 'SIGTERM');
}

function isChaosTracer(pid: number): boolean {
  return pid !== 0 && readArgv(pid).some((word) => word.includes(`inject=${TRACED_CALLS}:`));
}

/** Returns the PID of a process's tracer, or 0 if it has none (proc(5)). */
export function readTracerPid({ pid }: Pick<ProcessRef, 'pid'>): number {
  return Number(readStatusField(pid, 'TracerPid')[0] ?? 0);
}

export function restoreAddressSpaceLimit({ node, process: target, limit }: UndoActionOf<'address-space'>): string {
  if (!isAlive(target)) return `${node}: ${formatProcessName(target)} has exited`;
  setSoftLimit(target, limit);
  return `${node}: ${formatProcessName(target)}: address space limit ${readSoftLimit(target)}`;
}

/**
 * Sets the soft address space limit (RLIMIT_AS) of a process. The hard limit is unchanged, so the soft limit can be
 * raised again without privileges. Without CAP_SYS_RESOURCE, as in a container, only the process's owner may change its
 * limits, so a second attempt runs as that user. A process that has exited is ignored.
 */
export function setSoftLimit(target: Pick<ProcessRef, 'pid' | 'startTicks'>, value: string): void {
  const argv = ['--pid', target.pid.toString(), `--as=${value}:`];
  const asRoot = spawnSync('prlimit', argv, { encoding: 'utf8' });
  if (asRoot.status === 0) return;
  const readId = (key: string): number => Number(readStatusField(target.pid, key)[0]);
  const user = { uid: readId('Uid'), gid: readId('Gid') };
  if (!isAlive(target)) return;
  const asUser = spawnSync('prlimit', argv, { encoding: 'utf8', ...user });
  if (asUser.status === 0 || !isAlive(target)) return;
  throw new Error(`prlimit ${argv.join(' ')}: ${asUser.stderr.trim()}`);
}

/** Returns the soft address space limit from /proc/<pid>/limits: 'unlimited', a number of bytes, or 'unknown' after an exit. */
export function readSoftLimit({ pid }: Pick<ProcessRef, 'pid'>): string {
  return /^Max address space\s+(\S+)/mu.exec(readProcFile(pid, 'limits'))?.[1] ?? 'unknown';
}
