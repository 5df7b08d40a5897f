import { readFileSync } from 'node:fs';
import { ifThere } from '../host/absent.ts';
import { leftByGroups } from '../host/group-limits.ts';
import { namesIn } from '../host/names-in.ts';
import type { KernelName } from '../record/run-file.ts';

const MEGABYTE = 2 ** 20;

/** What a lab takes, as its plan has it. */
export interface LabSize {
  /** the embedded kernel's: a file that grows with what is touched of it */
  readonly guestMemoryMb: number;
  /** what is touched, with the engine's own */
  readonly memoryMb: number;
  readonly processes: number;
  /** of the engine */
  readonly openFiles: number;
}

/** What a lab of some nodes takes. */
export const USUAL_SIZE: LabSize = {
  guestMemoryMb: 2048,
  memoryMb: 512,
  processes: 32,
  openFiles: 128,
};

/** What this process may still have; Infinity: as much as there is. */
export interface Limits {
  /** of setrlimit(2): of each process, but for `processes`, which are those of the user */
  readonly addressSpaceMb: number;
  readonly fileMb: number;
  readonly openFiles: number;
  readonly processes: number;
  readonly groupProcesses: number;
  readonly groupMemoryMb: number;
  readonly machineMemoryMb: number;
}

/** Something that a run needs and does not get, and how it can be had. */
export interface Shortage {
  /** a sentence without its end */
  readonly what: string;
  readonly fix: string;
}

/** The kernel's own; for each process in there it has one, and one for its log. */
const KERNEL_FILES = 100;
/** Its text, and what it maps of each file that it reads. */
const KERNEL_SPACE_MB = 64;
/** Node reserves room for its heaps. */
const ENGINE_SPACE_MB = 1792;
/** The guest's own limit, INR_OPEN_MAX of linux/fs.h. */
const GUEST_FILES = 4096;

/** What of the limits is too small for a lab of this size; none: it comes up. */
export function shortages(size: LabSize, kernel: KernelName, limits: Limits): readonly Shortage[] {
  const isGuest = kernel === 'embedded';
  const { guestMemoryMb, memoryMb, processes, openFiles } = size;
  const space = isGuest ? guestMemoryMb + KERNEL_SPACE_MB : ENGINE_SPACE_MB;
  const files = isGuest ? KERNEL_FILES + 2 * processes : openFiles;
  const kB = (megabytes: number): number => megabytes * 1024;
  const all: readonly (Shortage & { readonly needed: number; readonly left: number })[] = [
    {
      ...{ needed: space, left: limits.addressSpaceMb },
      what: `${mb(space)} of address space, but ulimit -v allows only ${mb(limits.addressSpaceMb)}`,
      fix: raised('-v', 'as', kB(space)),
    },
    {
      ...{ needed: isGuest ? guestMemoryMb : 0, left: limits.fileMb },
      what: `a ${mb(guestMemoryMb)} file for guest memory, but ulimit -f allows only ${mb(limits.fileMb)}`,
      fix: raised('-f', 'fsize', 'unlimited'),
    },
    {
      ...{ needed: files, left: limits.openFiles },
      what: `${String(files)} open files, but ulimit -Hn allows only ${String(limits.openFiles)}`,
      fix: raised('-n', 'nofile', files),
    },
    {
      ...{ needed: processes, left: limits.processes },
      what: `${String(processes)} processes, but ulimit -u allows only ${String(limits.processes)} more`,
      fix: raised('-u', 'nproc', 'unlimited'),
    },
    {
      ...{ needed: processes, left: limits.groupProcesses },
      what: `${String(processes)} processes, but the cgroup's pids.max allows only ${String(limits.groupProcesses)} more`,
      fix: 'increase pids.max (Docker: --pids-limit; systemd: TasksMax=)',
    },
    {
      ...{ needed: memoryMb, left: limits.groupMemoryMb },
      what: `${mb(memoryMb)} of memory, but the cgroup's limit allows only ${mb(limits.groupMemoryMb)} more`,
      fix: 'increase the memory limit (Docker: --memory; systemd: MemoryMax=)',
    },
    {
      ...{ needed: memoryMb, left: limits.machineMemoryMb },
      what: `${mb(memoryMb)} of memory, but only ${mb(limits.machineMemoryMb)} is available`,
      fix: 'use fewer parallel runs (--jobs), a smaller lab, or a machine with more memory',
    },
    {
      ...{ needed: isGuest ? openFiles : 0, left: GUEST_FILES },
      what: `${String(openFiles)} open files in the engine, but the embedded kernel allows only ${String(GUEST_FILES)}`,
      fix: '--kernel host',
    },
  ];
  return all
    .filter(({ needed, left }) => needed > left)
    .map(({ what, fix }) => ({ what: `the lab needs ${what}`, fix }));
}

function mb(megabytes: number): string {
  return `${String(Math.floor(megabytes))} MB`;
}

/** What a shell has given away it gets back from root alone. */
function raised(flag: string, resource: string, to: number | 'unlimited'): string {
  const bytes = resource === 'as' && to !== 'unlimited' ? to * 1024 : to;
  return `ulimit ${flag} ${String(to)} (if that is not permitted: sudo prlimit --pid $$ --${resource}=${String(bytes)})`;
}

/** Reads them anew: others work on this machine too. */
export function limitsHere(): Limits {
  const own = readFileSync('/proc/self/limits', 'utf8');
  const memory = readFileSync('/proc/meminfo', 'utf8');
  const kB = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(memory)?.[1] ?? 0);
  return {
    addressSpaceMb: limitOf(own, 'Max address space').soft / MEGABYTE,
    fileMb: limitOf(own, 'Max file size').soft / MEGABYTE,
    // Node raises its own to what is allowed
    openFiles: limitOf(own, 'Max open files').hard,
    processes: processesLeft(limitOf(own, 'Max processes').soft),
    groupProcesses: leftByGroups('pids'),
    groupMemoryMb: leftByGroups('memory') / MEGABYTE,
    machineMemoryMb: (kB('MemAvailable') + kB('SwapFree')) / 1024,
  };
}

/** A line of proc(5), limits: its name, then the soft and the hard limit. */
function limitOf(text: string, name: string): { readonly soft: number; readonly hard: number } {
  const [, soft, hard] = new RegExp(`^${name}\\s+(\\S+)\\s+(\\S+)`, 'm').exec(text) ?? [];
  const number = (word: string | undefined): number =>
    word === undefined || word === 'unlimited' ? Infinity : Number(word);
  return { soft: number(soft), hard: number(hard) };
}

/** setrlimit(2): threads of this user count, wherever they run; root has no limit. */
function processesLeft(limit: number): number {
  const user = process.getuid?.() ?? 0;
  if (user === 0 || limit === Infinity) return Infinity;
  const pids = namesIn('/proc').filter((name) => /^\d+$/.test(name));
  const threads = pids.map((pid) => {
    const status = ifThere('', () => readFileSync(`/proc/${pid}/status`, 'utf8'));
    if (Number(/^Uid:\s+(\d+)/m.exec(status)?.[1] ?? -1) !== user) return 0;
    return Number(/^Threads:\s+(\d+)/m.exec(status)?.[1] ?? 1);
  });
  return Math.max(0, limit - threads.reduce((sum, count) => sum + count, 0));
}
