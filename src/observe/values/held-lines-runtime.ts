import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from '../../errors/chaos-error.ts';
import { readEnvironment, readProcLink } from '../../linux/process/process-details.ts';
import { isExiting, isSuspended, readArgv, type ProcessInfo } from '../../linux/process/processes.ts';
import { findStdoutBuffer, readStdoutBuffer, type StdoutBuffer } from '../../linux/process/stdout-buffer.ts';
import { INTERPRETERS } from './interpreters.ts';

/** A process that is just writing its buffer has finished after this time. */
const FLUSH_MS = 10;

/** Finds the processes that print lines for a log, but keep them in the buffer of their standard output. */
export class HeldLines {
  /** The name of a process that has held back a wanted line. */
  holder: string | undefined;
  /** The name of a process whose buffer cannot be read. */
  suspect: string | undefined;
  readonly #isWanted: (line: string) => boolean;
  #buffers: readonly (readonly [ProcessInfo, StdoutBuffer])[] = [];

  constructor(isWanted: (line: string) => boolean) {
    this.#isWanted = isWanted;
  }

  setWriters(writers: readonly ProcessInfo[]): void {
    this.#buffers = writers.flatMap((writer) => {
      try {
        if (hasOwnBuffer(writer.pid)) this.suspect ??= writer.command;
        const buffer = findStdoutBuffer(writer.pid);
        return buffer === undefined ? [] : [[writer, buffer] as const];
      } catch (error) {
        // Other errors mean that the process has exited, or has started another program.
        if (errorCode(error) === 'EACCES' && !isExiting(writer)) this.suspect ??= writer.command;
        return [];
      }
    });
  }

  async check(): Promise<void> {
    for (const [{ pid, command }, buffer] of this.#buffers) {
      if (this.holder !== undefined) return;
      const text = readHeldText(pid, buffer);
      if (!text.split('\n').slice(0, -1).some(this.#isWanted)) continue;
      await sleep(FLUSH_MS);
      if (readHeldText(pid, buffer).startsWith(text) && !isSuspended(pid)) this.holder = command;
    }
  }
}

function hasOwnBuffer(pid: number): boolean {
  const name = basename(readProcLink(pid, 'exe'));
  return INTERPRETERS.some(
    ({ executable, isUnbuffered }) => executable.test(name) && !isUnbuffered(readEnvironment(pid), readArgv(pid)),
  );
}

function readHeldText(pid: number, buffer: StdoutBuffer): string {
  try {
    return readStdoutBuffer(pid, buffer);
  } catch {
    // The program has ended. The next search finds its successor.
    return '';
  }
}
