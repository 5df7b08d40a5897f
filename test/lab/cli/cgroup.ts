import { existsSync, mkdtempSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';

/** The cgroup v2 mount point, in a unified or hybrid hierarchy. */
export const cgroupRoot: string | undefined = ['/sys/fs/cgroup/unified', '/sys/fs/cgroup'].find((mountPoint) =>
  existsSync(join(mountPoint, 'cgroup.procs')),
);

/**
 * Much longer than killed processes need to exit on a busy machine, but shorter than the lifetime of a leaked process.
 */
const EXIT_TIMEOUT_MS = 20_000;

/** A cgroup that tracks all descendants of a process, even those that change their session or parent. */
export class TestCgroup {
  readonly path: string;

  constructor() {
    this.path = mkdtempSync(join(cgroupRoot ?? '', 'chaos-cli-'));
  }

  /** Returns a command line that runs `argv` in the cgroup. */
  wrapCommand(argv: readonly string[]): readonly string[] {
    return ['sh', '-c', `echo $$ >"${this.path}/cgroup.procs"; exec "$@"`, 'sh', ...argv];
  }

  /** Returns the CPU time of all processes that have been in the cgroup. */
  readCpuSeconds(): number {
    return Number(/usage_usec (\d+)/.exec(readFileSync(join(this.path, 'cpu.stat'), 'utf8'))?.[1]) / 1e6;
  }

  /** Returns the living processes in the cgroup. Zombies are excluded, because they only wait to be reaped by PID 1. */
  listPids(): number[] {
    const pids = readFileSync(join(this.path, 'cgroup.procs'), 'utf8').split('\n').filter(Boolean);
    return pids.map(Number).filter((pid) => {
      const stat = readOrEmpty(`/proc/${String(pid)}/stat`);
      return stat !== '' && !/\) [ZX] /.test(stat);
    });
  }

  describeProcess(pid: number): string {
    const commandLine = readOrEmpty(`/proc/${String(pid)}/cmdline`)
      .replaceAll('\0', ' ')
      .trim();
    return `${String(pid)} ${commandLine}`;
  }

  /** Waits for the cgroup to become empty. Returns the processes that are still alive after the timeout. */
  async waitUntilEmpty(): Promise<string[]> {
    for (let waitedMs = 0; ; waitedMs += 20) {
      const alivePids = this.listPids();
      if (alivePids.length === 0) return [];
      if (waitedMs > EXIT_TIMEOUT_MS) return alivePids.map((pid) => this.describeProcess(pid));
      await sleep(20);
    }
  }

  kill(): void {
    for (const pid of this.listPids()) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch {
        // The process has already exited.
      }
    }
  }

  /** Removes the cgroup. Retries, because a cgroup that contains a zombie is busy. */
  async remove(): Promise<void> {
    await this.waitUntilEmpty();
    for (let tries = 1; ; tries++) {
      try {
        rmdirSync(this.path);
        return;
      } catch (error) {
        if (tries === 250) throw error;
        await sleep(20);
      }
    }
  }
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
