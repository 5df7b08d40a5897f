import { setTimeout as sleep } from 'node:timers/promises';
import { unique } from '../../../base/collections/lists.ts';
import { getOrCreate } from '../../../base/collections/maps.ts';
import { errorCode } from '../../../base/errors/chaos-error.ts';
import { readEnvironment, readExecutableName, readProcFile } from '../../../base/linux/process/process-details.ts';
import { isExiting, isSuspended, readArgv, type ProcessInfo } from '../../../base/linux/process/processes.ts';
import { findStdoutBuffer, readStdoutBuffer, type StdoutBuffer } from '../../../base/linux/process/stdout-buffer.ts';
import { INTERPRETERS } from './interpreters.ts';
import { decodeLine } from './log-tail-runtime.ts';
import type { LogValues } from './log-values.ts';
import type { LogWriters } from './log-writers-runtime.ts';

/** A process that is just writing its buffer has finished after this time. */
const FLUSH_MS = 10;
/** Output buffers have 4 KiB or more. The complete lines of a full one, without terminal codes, can be shorter. */
const MIN_BLOCK_BYTES = 3000;

export const CONFIRM_SILENCE =
  "if the program flushes each line and may be silent, set 'may-be-empty: true' under 'log'";

/** Finds the processes that print lines for a log, but may keep them in a buffer. */
export class HeldLines {
  readonly #values: LogValues;
  /** For each signal, the name of a process that has held back a matching line. */
  readonly #holders = new Map<string, string>();
  /** The name of a process that buffers its output by default, where chaos cannot read it. */
  #suspect: string | undefined;
  /** Names a writer that may have a private buffer, for the message. */
  #unverified: string | undefined;
  #blockReader: string | undefined;
  /** The handles that interpreters have opened for the log. No variable turns their buffers off. */
  readonly #handles = new Map<string, { readonly command: string; readonly start: string; hasMoved: boolean }>();
  /** How the log has grown from poll to poll, since the lab was ready. */
  #growth = { length: 0, smallest: Infinity, busyPolls: 0, idlePolls: 0 };
  /** The log's length when the first step started, and whether the program has run since then. */
  #atFirstStep: { readonly length: number; wasPolled: boolean } | undefined;
  #buffers: readonly (readonly [ProcessInfo, StdoutBuffer])[] = [];

  constructor(values: LogValues, isFile: boolean) {
    this.#values = values;
    // A writer that opens a file for each line is never seen.
    if (isFile) this.#unverified = 'its writer';
  }

  onReady(): void {
    this.#growth = { length: this.#values.length, smallest: Infinity, busyPolls: 0, idlePolls: 0 };
  }

  /** @param readLog adds the log's new lines to the values */
  onBoundary(readLog: () => void): void {
    if (this.#atFirstStep !== undefined) return;
    readLog();
    this.#atFirstStep = { length: this.#values.length, wasPolled: false };
  }

  onPoll(): void {
    if (this.#atFirstStep !== undefined) this.#atFirstStep.wasPolled = true;
    const growth = this.#growth;
    const added = this.#values.length - growth.length;
    growth.length += added;
    growth[added > 0 ? 'busyPolls' : 'idlePolls'] += 1;
    if (added > 0) growth.smallest = Math.min(growth.smallest, added);
  }

  /** Returns why the log may lack lines of a signal. The user can vouch for a program that was not caught. */
  explain(name: string, isVouchedFor: boolean): string | undefined {
    const holder = this.#holders.get(name);
    if (holder !== undefined) {
      return `'${holder}' kept a matching line in its output buffer; make it flush each line ('stdbuf -oL' works unless it is linked statically). For a Compose service without a pipe or a redirection, 'tty: true' also works`;
    }
    if (this.#blockReader !== undefined)
      return `'${this.#blockReader}' is mawk, which keeps its input in a buffer; start it with '-W interactive'`;
    if (isVouchedFor) return undefined;
    if (this.#suspect !== undefined)
      return `'${this.#suspect}' may keep lines in its output buffer; ${CONFIRM_SILENCE}`;
    const { smallest, busyPolls, idlePolls } = this.#growth;
    if (busyPolls > 0 && busyPolls < idlePolls && smallest >= MIN_BLOCK_BYTES) {
      return `the log grew only in large blocks, so its lines may wait in a buffer; ${CONFIRM_SILENCE}`;
    }
    if (this.#values.isFinal(name)) return undefined;
    const silentSince = this.#findSilence(name);
    if (silentSince !== undefined && this.#unverified !== undefined) {
      return `the log got no line after ${silentSince}, and ${this.#unverified} may keep lines in a buffer; ${CONFIRM_SILENCE}`;
    }
    const idle = [...this.#handles.values()].find(({ hasMoved }) => !hasMoved)?.command;
    return idle && `'${idle}' opened the log but added no line, so it may keep lines in a buffer; ${CONFIRM_SILENCE}`;
  }

  /** A program may flush only its startup messages. A line before the first step therefore counts only if it matches. */
  #findSilence(name: string): string | undefined {
    const { length } = this.#values;
    if (this.#growth.busyPolls === 0 && length === this.#growth.length) return 'the lab was ready';
    const isSilent = this.#atFirstStep?.wasPolled === true && length === this.#atFirstStep.length;
    return isSilent && this.#values.countMatches(name) === 0 ? 'the first step started' : undefined;
  }

  setWriters({ printers, handles, blockReader, unverified }: LogWriters): void {
    this.#blockReader ??= blockReader?.command;
    this.#trackHandles(handles);
    if (unverified !== undefined) this.#unverified ??= `'${unverified.command}'`;
    this.#buffers = printers.flatMap((writer) => {
      try {
        if (hasOwnBuffer(writer.pid)) this.#suspect ??= writer.command;
        const buffer = findStdoutBuffer(writer.pid);
        return buffer === undefined ? [] : [[writer, buffer] as const];
      } catch (error) {
        // Other errors mean that the process has exited, or has started another program.
        if (errorCode(error) === 'EACCES' && !isExiting(writer)) this.#suspect ??= writer.command;
        return [];
      }
    });
  }

  #trackHandles(handles: LogWriters['handles']): void {
    const current = handles.flatMap(([{ pid, command }, fd]) => {
      const name = readExecutableName(pid);
      const position = /^pos:.*/mu.exec(readProcFile(pid, `fdinfo/${fd}`))?.[0];
      if (position === undefined || !INTERPRETERS.some(({ executable }) => executable.test(name))) return [];
      return {
        position,
        handle: getOrCreate(this.#handles, `${pid} ${fd}`, () => ({ command, start: position, hasMoved: false })),
      };
    });
    const moved = current.filter(({ position, handle }) => handle.hasMoved || position !== handle.start);
    // A new worker shares the position of its parent.
    const positions = new Set(moved.map(({ position }) => position));
    for (const { position, handle } of current) handle.hasMoved = positions.has(position);
  }

  /** @param readLog adds the log's new lines to the values */
  async check(readLog: () => void): Promise<void> {
    const held = this.#buffers.flatMap(([writer, buffer]) => {
      const text = readHeldText(writer.pid, buffer);
      const names = text
        .split('\n')
        .slice(0, -1)
        .flatMap((line) => this.#values.listMatches(decodeLine(line)));
      return unique(names)
        .filter((name) => !this.#holders.has(name))
        .map((name) => ({ writer, buffer, text, name, count: this.#values.countMatches(name) }));
    });
    if (held.length === 0) return;
    await sleep(FLUSH_MS);
    readLog();
    for (const { writer, buffer, text, name, count } of held) {
      const isHeld = isExiting(writer)
        ? this.#values.countMatches(name) === count
        : readHeldText(writer.pid, buffer).startsWith(text) && !isSuspended(writer.pid);
      if (isHeld) this.#holders.set(name, writer.command);
    }
  }
}

function hasOwnBuffer(pid: number): boolean {
  const name = readExecutableName(pid);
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
