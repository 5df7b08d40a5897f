import { readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { sum } from '../../../base/collections/lists.ts';
import { readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { remainingCgroupCapacity } from '../../../base/linux/process/cgroup-limits.ts';
import { listDirectory } from '../../../base/linux/fs/list-directory.ts';
import type { KernelName } from '../../run-file/run-file.ts';
import { describeBlockedCall, listBlockedCalls, type RequiredCall } from './system-call-filter.ts';

const MEGABYTE = 2 ** 20;

/** The resources that a lab needs, according to its plan. */
export interface LabSize {
  /** The memory of the embedded kernel. It is backed by a file that grows as pages are used. */
  readonly guestMemoryMb: number;
  /** The memory that is really used, including the engine's. */
  readonly memoryMb: number;
  readonly processes: number;
  /** The number of files that the engine opens. */
  readonly openFiles: number;
}

/** The size of a lab with a few nodes. */
export const DEFAULT_LAB_SIZE: LabSize = { guestMemoryMb: 2048, memoryMb: 512, processes: 32, openFiles: 128 };

/** The resources that are still available to this process. Infinity means unlimited. */
export interface ResourceLimits {
  /** RLIMIT_AS, RLIMIT_FSIZE and RLIMIT_NOFILE of setrlimit(2), which apply per process. */
  readonly addressSpaceMb: number;
  readonly fileSizeMb: number;
  readonly openFiles: number;
  /** RLIMIT_NPROC, which applies per user. */
  readonly processes: number;
  /** The cgroup's limits. */
  readonly cgroupProcesses: number;
  readonly cgroupMemoryMb: number;
  /** Available memory plus free swap, or all memory if the machine hides its usage. */
  readonly machineMemoryMb: number;
  /** The system calls that a seccomp filter blocks. */
  readonly blockedCalls?: readonly RequiredCall[];
}

/** A resource that a run needs but cannot get, and how to fix that. */
export interface ResourceShortage {
  /** A sentence without a final period. */
  readonly message: string;
  readonly fix: string;
}

/**
 * The number of files that the embedded kernel opens for itself. It needs two more per guest process: one for the
 * process and one for its log.
 */
const KERNEL_OPEN_FILES = 100;
/** The address space for the embedded kernel's code and the files that it maps. */
const KERNEL_ADDRESS_SPACE_MB = 64;
/** The address space that Node.js reserves for its heaps. */
const ENGINE_ADDRESS_SPACE_MB = 1792;
/** The limit inside the guest: INR_OPEN_MAX in linux/fs.h. */
const MAX_GUEST_OPEN_FILES = 4096;

/** Returns the limits that are too low for a lab of this size. */
export function findResourceShortages(
  size: LabSize,
  kernel: KernelName,
  limits: ResourceLimits,
): readonly ResourceShortage[] {
  const isGuest = kernel === 'embedded';
  const { guestMemoryMb, memoryMb, processes, openFiles } = size;
  const addressSpaceMb = isGuest ? guestMemoryMb + KERNEL_ADDRESS_SPACE_MB : ENGINE_ADDRESS_SPACE_MB;
  const files = isGuest ? KERNEL_OPEN_FILES + 2 * processes : openFiles;
  const all: readonly (ResourceShortage & { readonly needed: number; readonly available: number })[] = [
    {
      needed: addressSpaceMb,
      available: limits.addressSpaceMb,
      message: `${formatMb(addressSpaceMb)} of address space, but ulimit -v allows only ${formatMb(limits.addressSpaceMb)}`,
      fix: raiseLimitHint('-v', 'as', addressSpaceMb * 1024),
    },
    {
      needed: isGuest ? guestMemoryMb : 0,
      available: limits.fileSizeMb,
      message: `a ${formatMb(guestMemoryMb)} file for guest memory, but ulimit -f allows only ${formatMb(limits.fileSizeMb)}`,
      fix: raiseLimitHint('-f', 'fsize', 'unlimited'),
    },
    {
      needed: files,
      available: limits.openFiles,
      message: `${files} open files, but ulimit -Hn allows only ${limits.openFiles}`,
      fix: raiseLimitHint('-n', 'nofile', files),
    },
    {
      needed: processes,
      available: limits.processes,
      message: `${processes} processes, but ulimit -u allows only ${limits.processes} more`,
      fix: `${raiseLimitHint('-u', 'nproc', 'unlimited')}, or use fewer parallel runs (--jobs)`,
    },
    {
      needed: processes,
      available: limits.cgroupProcesses,
      message: `${processes} processes, but the cgroup's pids.max allows only ${limits.cgroupProcesses} more`,
      fix: 'increase pids.max (Docker: --pids-limit; systemd: TasksMax=), or use fewer parallel runs (--jobs)',
    },
    {
      needed: memoryMb,
      available: limits.cgroupMemoryMb,
      message: `${formatMb(memoryMb)} of memory, but the cgroup's limit allows only ${formatMb(limits.cgroupMemoryMb)} more`,
      fix: 'increase the memory limit (Docker: --memory; systemd: MemoryMax=)',
    },
    {
      needed: memoryMb,
      available: limits.machineMemoryMb,
      message: `${formatMb(memoryMb)} of memory, but only ${formatMb(limits.machineMemoryMb)} is available`,
      fix: 'use fewer parallel runs (--jobs), a smaller lab, or a machine with more memory',
    },
    {
      needed: isGuest ? openFiles : 0,
      available: MAX_GUEST_OPEN_FILES,
      message: `${openFiles} open files in the engine, but the embedded kernel allows only ${MAX_GUEST_OPEN_FILES}`,
      fix: '--kernel host',
    },
  ];
  const tooLow = all.filter(({ needed, available }) => needed > available);
  const blocked = limits.blockedCalls?.find(({ onlyFor = kernel }) => onlyFor === kernel);
  const shortages = blocked === undefined ? tooLow : [describeBlockedCall(blocked), ...tooLow];
  return shortages.map(({ message, fix }) => ({ message: `the lab needs ${message}`, fix }));
}

function formatMb(megabytes: number): string {
  return `${Math.floor(megabytes)} MB`;
}

/** Returns the command that raises a ulimit. It includes a sudo variant, because only root can raise a hard limit. */
function raiseLimitHint(flag: string, resource: string, to: number | 'unlimited'): string {
  const bytes = resource === 'as' && to !== 'unlimited' ? to * 1024 : to;
  return `ulimit ${flag} ${to} (if that is not permitted: sudo prlimit --pid $$ --${resource}=${bytes})`;
}

/** Reads the current limits. They are not cached, because other processes use the machine too. */
export function readResourceLimits(): ResourceLimits {
  const processLimits = readFileSync('/proc/self/limits', 'utf8');
  // systemd's ProcSubset=pid hides this file.
  const memory = readTextOrEmpty('/proc/meminfo');
  const kB = (name: string): number => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(memory)?.[1] ?? 0);
  return {
    addressSpaceMb: parseLimit(processLimits, 'Max address space').soft / MEGABYTE,
    fileSizeMb: parseLimit(processLimits, 'Max file size').soft / MEGABYTE,
    // Node.js raises its soft limit to the hard limit.
    openFiles: parseLimit(processLimits, 'Max open files').hard,
    processes: countAvailableProcesses(parseLimit(processLimits, 'Max processes').soft),
    cgroupProcesses: remainingCgroupCapacity('pids'),
    cgroupMemoryMb: remainingCgroupCapacity('memory') / MEGABYTE,
    machineMemoryMb: memory === '' ? totalmem() / MEGABYTE : (kB('MemAvailable') + kB('SwapFree')) / 1024,
    blockedCalls: listBlockedCalls(),
  };
}

/** Parses a line of /proc/PID/limits: the name, the soft limit and the hard limit. */
function parseLimit(text: string, name: string): { readonly soft: number; readonly hard: number } {
  const [, soft, hard] = new RegExp(`^${name}\\s+(\\S+)\\s+(\\S+)`, 'm').exec(text) ?? [];
  const toNumber = (word: string | undefined): number =>
    word === undefined || word === 'unlimited' ? Infinity : Number(word);
  return { soft: toNumber(soft), hard: toNumber(hard) };
}

/**
 * Returns how many more processes this user may start. RLIMIT_NPROC counts all threads of the user, and does not apply
 * to root (setrlimit(2)).
 */
function countAvailableProcesses(limit: number): number {
  const user = process.getuid?.() ?? 0;
  if (user === 0 || limit === Infinity) return Infinity;
  const pids = listDirectory('/proc').filter((name) => /^\d+$/.test(name));
  const threads = pids.map((pid) => {
    const status = readTextOrEmpty(`/proc/${pid}/status`);
    if (Number(/^Uid:\s+(\d+)/m.exec(status)?.[1] ?? -1) !== user) return 0;
    return Number(/^Threads:\s+(\d+)/m.exec(status)?.[1] ?? 1);
  });
  return Math.max(0, limit - sum(threads));
}
