import { closeSync } from 'node:fs';
import { libcUnchecked, libcPidfd, SYS_PIDFD } from '../syscall/libc.ts';
import { readProcFile, splitStatFields } from './process-details.ts';
import { isAlive, readProcess, type ProcessInfo } from './processes.ts';
import { decodeWaitStatus, type ProcessExitStatus } from './vfork.ts';

/** From linux/pidfd.h. Linux 6.15 added the exit status. */
const PIDFD_GET_INFO = 0xc040ff0b;
const PIDFD_INFO_EXIT = 8;
const PIDFD_INFO_BYTES = 64;
const EXIT_CODE_OFFSET = 60;
/** Index of exit_code in /proc/<pid>/stat, counted after the command name. */
const STAT_EXIT_CODE = 49;
const POLLFD_BYTES = 8;
const POLLIN = 1;
/**
 * The maximum number of pidfds. Further processes are polled in /proc, so that the lab does not run out of file
 * descriptors.
 */
const MAX_DESCRIPTORS = 512;

export interface MonitoredExit<T> {
  readonly subject: T;
  /** Undefined if the kernel does not report the exit status of another process's child. */
  readonly status: ProcessExitStatus | undefined;
}

/** Detects the exit of processes that are not children of this process. */
export class ExitMonitor<T extends { readonly process: ProcessInfo }> {
  readonly #pidfds = new Map<T, number>();
  readonly #withoutPidfd = new Set<T>();

  add(subject: T): void {
    const hasCapacity = this.#pidfds.size < MAX_DESCRIPTORS;
    const fd = hasCapacity ? libcPidfd.open(SYS_PIDFD.OPEN, subject.process.pid, 0) : -1;
    if (fd < 0) this.#withoutPidfd.add(subject);
    else this.#pidfds.set(subject, fd);
  }

  /** Returns the processes that have exited since the last call, and stops monitoring them. */
  takeExits(): readonly MonitoredExit<T>[] {
    const exits: MonitoredExit<T>[] = [];
    for (const [subject, fd] of this.#findReadablePidfds()) {
      exits.push({ subject, status: readZombieStatus(subject.process) ?? readReapedStatus(fd) });
      this.#pidfds.delete(subject);
      closeSync(fd);
    }
    for (const subject of this.#withoutPidfd) {
      if (isAlive(subject.process)) continue;
      exits.push({ subject, status: readZombieStatus(subject.process) });
      this.#withoutPidfd.delete(subject);
    }
    return exits;
  }

  close(): void {
    for (const fd of this.#pidfds.values()) closeSync(fd);
    this.#pidfds.clear();
    this.#withoutPidfd.clear();
  }

  #findReadablePidfds(): readonly (readonly [T, number])[] {
    const entries = [...this.#pidfds];
    const fds = Buffer.alloc(entries.length * POLLFD_BYTES);
    for (const [index, [, fd]] of entries.entries()) {
      fds.writeInt32LE(fd, index * POLLFD_BYTES);
      fds.writeInt16LE(POLLIN, index * POLLFD_BYTES + 4);
    }
    if (entries.length === 0 || libcUnchecked.poll(fds, entries.length, 0) <= 0) return [];
    return entries.filter((_, index) => fds.readInt16LE(index * POLLFD_BYTES + 6) !== 0);
  }
}

function readZombieStatus({ pid, startTicks }: ProcessInfo): ProcessExitStatus | undefined {
  const current = readProcess(pid);
  if (current?.startTicks !== startTicks || current.state !== 'Z') return undefined;
  const status = splitStatFields(readProcFile(pid, 'stat'))[STAT_EXIT_CODE];
  return status === undefined ? undefined : decodeWaitStatus(Number(status));
}

function readReapedStatus(pidfd: number): ProcessExitStatus | undefined {
  const info = Buffer.alloc(PIDFD_INFO_BYTES);
  info.writeUInt32LE(PIDFD_INFO_EXIT);
  if (libcPidfd.ioctl(pidfd, PIDFD_GET_INFO, info) < 0) return undefined;
  if ((info.readUInt32LE() & PIDFD_INFO_EXIT) === 0) return undefined;
  return decodeWaitStatus(info.readInt32LE(EXIT_CODE_OFFSET));
}
