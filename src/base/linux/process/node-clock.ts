import { readFileSync, writeFileSync } from 'node:fs';
import { errorCode } from '../../errors/chaos-error.ts';
import { catchError } from '../../errors/catch-error.ts';

/** The wall clock of a node in the embedded kernel, as /proc/PID/clock shows it (kernel patch 0026). */
export interface NodeClock {
  /** How far the clock is ahead of the lab's. */
  readonly offsetNs: bigint;
  /** Whether the clock was set or adjusted since the node booted. */
  readonly wasChanged: boolean;
  /** Whether any process of the node has read the clock since recording started. */
  readonly wasReadByNode: boolean;
  /** The same for the given process and its descendants. */
  readonly wasReadByProcess: boolean;
}

/**
 * Returns whether each node of this engine has its own clock. The kernel then answers that the engine is in no node. It
 * denies access to an engine that itself runs in a node.
 */
export function hasPrivateClocks(): boolean {
  try {
    readFileSync('/proc/self/clock');
    return false;
  } catch (error) {
    return errorCode(error) === 'ESRCH';
  }
}

/** Returns the clock of the node that runs the process. Undefined if the process is gone or shares our clock. */
export function readNodeClock(pid: number | null): NodeClock | undefined {
  return catchError(['ENOENT', 'ESRCH', 'EACCES'], () => {
    const [offset = '', ...flags] = readFileSync(`/proc/${String(pid)}/clock`, 'utf8').split(/\s/u);
    const [wasChanged = false, wasReadByNode = false, wasReadByProcess = false] = flags.map((flag) => flag === '1');
    // The kernel does not count a gradual correction or a leap second as a change.
    return { offsetNs: BigInt(offset), wasChanged: wasChanged || offset !== '0', wasReadByNode, wasReadByProcess };
  });
}

export interface ClockChange {
  readonly stepNs: bigint;
  /** The time that the clock gains from now on, as a fraction of the elapsed time. */
  readonly driftRatio: number;
  readonly recording: keyof typeof RECORDING;
}

const RECORDING = { start: 1, stop: 0, continue: -1 } as const;

export function changeNodeClock(pid: number, { stepNs, driftRatio, recording }: ClockChange): void {
  try {
    writeFileSync(`/proc/${pid}/clock`, `${stepNs} ${Math.round(driftRatio * 1e9)} ${RECORDING[recording]}`);
  } catch (error) {
    if (errorCode(error) !== 'ERANGE') throw error;
    throw new Error('Linux cannot set a clock to a date before 1970 or after 2231', { cause: error });
  }
}

/** Call it before the node runs a program. It does nothing if the node shares our clock. */
export function addUptime(pid: number | null, seconds: number): void {
  if (seconds >= 1 && readNodeClock(pid) !== undefined) {
    writeFileSync(`/proc/${String(pid)}/clock`, `uptime ${Math.floor(seconds)}`);
  }
}

/** Makes the node's monotonic clock gain time evenly (kernel patch 0034). It does nothing if the node shares our clock. */
export function gainUptime(pid: number | null, gainNs: number, overNs: number): void {
  if (readNodeClock(pid) !== undefined) writeFileSync(`/proc/${String(pid)}/clock`, `gain ${gainNs} ${overNs}`);
}
