import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { descendants, listProcesses } from '../linux/process/processes.ts';

/**
 * The embedded kernel and its guest processes take turns at every system call of the guest; only one of them ever
 * runs. On one CPU that is a context switch, on two it is a wake-up across CPUs: 20 against 50 us per call, measured
 * on a virtual machine with 2 cores (flaky-wan then takes half the time). So each kernel is pinned to a CPU, and has it
 * for itself while there are enough: of two on one CPU each takes twice as long.
 */
export interface CpuReservation {
  /** undefined where there is no choice */
  readonly cpu: number | undefined;
  /** how many runs were on it already */
  readonly others: number;
  /** the kernel runs: it moves as soon as it can have a CPU for itself, when it has none yet */
  readonly started: (pid: number) => void;
  /** it has ended */
  readonly release: () => void;
}

const POLL_INTERVAL_MS = 1000;

/** More runs than that on each CPU are none that anybody wants. */
const MAX_RUNS_PER_CPU = 64;

/**
 * A CPU that no other run on this machine has; where each is taken, one with the fewest runs.
 * @param purpose who goes by another name takes no notice of runs
 */
export async function reserveCpu(purpose: string = 'chaos runs'): Promise<CpuReservation> {
  const cpus = listCpusByIdleTime();
  const [quietest] = cpus;
  let lock: CpuLock | undefined;
  let others = 0;
  while (cpus.length > 1 && lock === undefined && others < MAX_RUNS_PER_CPU) {
    lock = await lockFirstFreeCpu(cpus, `${purpose} beside ${String(others)}`);
    if (lock === undefined) others++;
  }
  if (lock === undefined) {
    const cpu = cpus.length > 1 ? quietest : undefined;
    return { cpu, others, started: noop, release: noop };
  }
  const migrator = new CpuMigrator(lock, cpus, purpose);
  return {
    cpu: lock.cpu,
    others,
    started: (pid) => {
      if (others > 0) migrator.schedulePoll(pid);
    },
    release: () => migrator.end(),
  };
}

function noop(): void {
  // nothing is held
}

/** Looks for a free CPU for a run that shares one. */
class CpuMigrator {
  #lock: CpuLock;
  readonly #cpus: readonly number[];
  readonly #purpose: string;
  #timer: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(lock: CpuLock, cpus: readonly number[], purpose: string) {
    this.#lock = lock;
    this.#cpus = cpus;
    this.#purpose = purpose;
  }

  schedulePoll(pid: number): void {
    this.#timer = setTimeout(() => void this.#poll(pid), POLL_INTERVAL_MS).unref();
  }

  end(): void {
    this.#hasEnded = true;
    clearTimeout(this.#timer);
    this.#lock.server.close();
  }

  async #poll(pid: number): Promise<void> {
    const found = await lockFirstFreeCpu(this.#cpus, `${this.#purpose} beside 0`);
    if (this.#hasEnded) found?.server.close();
    else if (found === undefined) this.schedulePoll(pid);
    else {
      this.#lock.server.close();
      this.#lock = found;
      pinProcessTree(pid, found.cpu);
    }
  }
}

interface CpuLock {
  readonly cpu: number;
  readonly server: Server;
}

async function lockFirstFreeCpu(
  cpus: readonly number[],
  purpose: string,
): Promise<CpuLock | undefined> {
  for (const cpu of cpus) {
    const server = await bindAbstractSocket(`${purpose} on CPU ${String(cpu)} `);
    if (server !== undefined) return { cpu, server };
  }
  return undefined;
}

/** unix(7): a name has 108 bytes; older versions of Node fill up with zeros what is shorter, newer ones don't */
const NAME_LENGTH = 108;

/**
 * A name among abstract sockets is bound by one process of any user at a time, in one step, and is free again as soon
 * as that process ends, however it does. Nothing lies on a disk.
 */
function bindAbstractSocket(name: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.unref();
    server.once('error', () => resolve(undefined));
    server.listen(`\0${name}`.padEnd(NAME_LENGTH, '.'), () => resolve(server));
  });
}

/** The kernel with its guest processes; what they start later follows them. */
function pinProcessTree(pid: number, cpu: number): void {
  const pids = descendants(pid, listProcesses()).map((child) => String(child.pid));
  const script =
    'cpu=$1; shift; for pid; do taskset --all-tasks --cpu-list --pid "$cpu" "$pid"; done';
  const argv = ['-c', script, 'sh', String(cpu), ...pids];
  spawn('sh', argv, { stdio: 'ignore' }).on('error', noop);
}

let lastIdleTicks = readIdleTicks();

/** Numbers of the CPUs that this process may run on, those first that have idled most since the last look. */
function listCpusByIdleTime(): readonly number[] {
  const before = lastIdleTicks;
  lastIdleTicks = readIdleTicks();
  const idle = (cpu: number): number => (lastIdleTicks.get(cpu) ?? 0) - (before.get(cpu) ?? 0);
  return readAllowedCpus().sort((a, b) => idle(b) - idle(a));
}

/** proc_stat(5): `cpu0 user nice system idle ...`, in ticks */
function readIdleTicks(): ReadonlyMap<number, number> {
  const lines = readOr('/proc/stat', '').matchAll(/^cpu(\d+) \d+ \d+ \d+ (\d+)/gm);
  return new Map([...lines].map((m) => [Number(m[1]), Number(m[2])]));
}

/** `Cpus_allowed_list: 0-3,6` */
function readAllowedCpus(): number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readOr('/proc/self/status', ''))?.[1] ?? '0';
  return list.split(',').flatMap((part) => {
    const [from = 0, to = from] = part.split('-').map(Number);
    return Array.from({ length: to - from + 1 }, (_, k) => from + k);
  });
}

function readOr(path: string, fallback: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return fallback;
  }
}
