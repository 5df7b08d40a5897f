import type { ChildProcess } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { handlesSignal } from '../../base/linux/process/processes.ts';
import type { Sandbox, SandboxExit, SandboxLine } from './sandbox.ts';

/** How much diagnostic output is kept for the error report. */
const MAX_OUTPUT_CHARACTERS = 64 * 1024;

/** Calls `listener` with each complete line, without its line ending. The guest's console uses CR LF. */
export function onEachLine(stream: Readable, listener: (line: string) => void): void {
  let partialLine = '';
  stream.setEncoding('utf8');
  stream.on('data', (chunk: string) => {
    const lines = (partialLine + chunk).split('\n');
    partialLine = lines.pop() ?? '';
    for (const line of lines) listener(line.endsWith('\r') ? line.slice(0, -1) : line);
  });
  stream.on('end', () => {
    if (partialLine !== '') listener(partialLine);
  });
  // Ignore read errors. A connection reset from a killed process just ends the stream.
  stream.on('error', () => undefined);
}

export interface SandboxStreams {
  /** The engine's standard output, with its messages and any other text. */
  readonly messages: Readable;
  /** The engine's standard input. When it closes, the engine knows that the runner is gone. */
  readonly input: Writable;
  /** All other output of the sandbox. */
  readonly diagnostics: readonly Readable[];
  /** Matches lines to omit from error reports. */
  readonly ignoredLines?: RegExp;
}

/**
 * A sandbox, the isolated environment of the engine, that runs as a child process. It is used for both the host kernel
 * and the embedded kernel, which differ only in their streams and in how they exit.
 */
export class SandboxProcess implements Sandbox {
  readonly pid: number;
  readonly exited: Promise<SandboxExit>;
  /** The engine's exit code as reported by the guest, for cases where the child's exit code does not show it. */
  engineExitCode: number | null = null;
  stall: SandboxExit['stall'] = null;
  restoredPoint: number | undefined;
  /** Whether the runner has sent a line. */
  hasInput = false;
  /** Sees every message first, and returns false to consume it. */
  filterLine: (line: string) => boolean = () => true;

  private readonly child: ChildProcess;
  private readonly input: Writable;
  private readonly ignoredLines: RegExp;
  private readonly lineListeners: ((line: string) => void)[] = [];
  private readonly messageListeners: (() => void)[] = [];
  private readonly diagnosticListeners: ((line: string) => void)[] = [];
  private earlyMessages: string[] | null = [];
  /** Lines that are queued until the engine's first message. Before that, the guest's console would drop them. */
  private queuedInput: SandboxLine[] | null = [];
  private recentOutput = '';

  constructor(pid: number, child: ChildProcess, streams: SandboxStreams) {
    this.pid = pid;
    this.child = child;
    this.input = streams.input;
    this.input.on('error', () => undefined);
    onEachLine(streams.messages, (line) => this.handleLine(line));
    this.ignoredLines = streams.ignoredLines ?? /^$/;
    for (const stream of streams.diagnostics) onEachLine(stream, (line) => this.handleDiagnostic(line));
    this.exited = new Promise((resolve) => {
      child.once('close', (code, signal) => resolve(this.toExit(code, signal)));
    });
  }

  onLine(listener: (line: string) => void): void {
    this.lineListeners.push(listener);
    const early = this.earlyMessages;
    this.earlyMessages = null;
    for (const line of early ?? []) listener(line);
  }

  /** Calls the listener for every later message. Earlier messages are not replayed. */
  onMessage(listener: () => void): void {
    this.messageListeners.push(listener);
  }

  /** Returns a function that removes the listener. */
  onDiagnostic(listener: (line: string) => void): () => void {
    this.diagnosticListeners.push(listener);
    return () => {
      this.diagnosticListeners.splice(this.diagnosticListeners.indexOf(listener), 1);
    };
  }

  getRecentOutput(): string {
    return this.recentOutput.slice(-MAX_OUTPUT_CHARACTERS);
  }

  send(line: SandboxLine): void {
    this.hasInput = true;
    if (this.queuedInput !== null) this.queuedInput.push(line);
    else if (this.input.writable) this.input.write(`${line}\n`);
  }

  /**
   * Sends SIGUSR2 to make the kernel report its running process. Returns false if the kernel has exited, or has no
   * handler yet and would be killed by the signal.
   */
  requestStatus(): boolean {
    return handlesSignal(this.pid, 'SIGUSR2') && this.child.kill('SIGUSR2');
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }

  /** Messages that arrive before the first listener are buffered for it. */
  handleLine(line: string): void {
    if (!line.startsWith('{')) {
      this.handleDiagnostic(line);
      return;
    }
    if (!this.filterLine(line)) return;
    const queuedInput = this.queuedInput ?? [];
    this.queuedInput = null;
    for (const queued of queuedInput) this.send(queued);
    this.earlyMessages?.push(line);
    for (const listener of this.lineListeners) listener(line);
    for (const listener of this.messageListeners) listener();
  }

  private handleDiagnostic(line: string): void {
    for (const listener of this.diagnosticListeners) listener(line);
    if (line === '' || this.ignoredLines.test(line)) return;
    this.recentOutput += `${line}\n`;
    if (this.recentOutput.length > 2 * MAX_OUTPUT_CHARACTERS)
      this.recentOutput = this.recentOutput.slice(-MAX_OUTPUT_CHARACTERS);
  }

  /**
   * Converts the exit status. A shell between this process and the engine reports a signal as 128 plus its number
   * (POSIX sh, section 2.8.2).
   */
  private toExit(childCode: number | null, childSignal: string | null): SandboxExit {
    const code = this.engineExitCode ?? childCode;
    if (code !== null && code > 128 && code < 192)
      return { code: null, signal: signalName(code - 128), stall: this.stall };
    return { code, signal: code === null ? childSignal : null, stall: this.stall };
  }
}

const SIGNAL_NAMES: Readonly<Record<number, string>> = {
  1: 'SIGHUP',
  2: 'SIGINT',
  3: 'SIGQUIT',
  4: 'SIGILL',
  6: 'SIGABRT',
  7: 'SIGBUS',
  8: 'SIGFPE',
  9: 'SIGKILL',
  11: 'SIGSEGV',
  13: 'SIGPIPE',
  14: 'SIGALRM',
  15: 'SIGTERM',
};

function signalName(number: number): string {
  return SIGNAL_NAMES[number] ?? `signal ${number}`;
}
