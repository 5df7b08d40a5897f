import type { ChildProcess } from 'node:child_process';
import type { Readable, Writable } from 'node:stream';
import { handlesSignal } from '../linux/process/processes.ts';
import type { Sandbox, SandboxExit, SandboxLine } from './sandbox.ts';

/** How much of what is not a message is kept for the error report, in characters. */
const MAX_OUTPUT_CHARACTERS = 64 * 1024;

/** Calls `listener` with each full line, without its end (the guest's console ends lines with CR LF). */
export function onEachLine(stream: Readable, listener: (line: string) => void): void {
  let rest = '';
  stream.setEncoding('utf8');
  stream.on('data', (chunk: string) => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() ?? '';
    for (const line of lines) listener(line.endsWith('\r') ? line.slice(0, -1) : line);
  });
  stream.on('end', () => {
    if (rest !== '') listener(rest);
  });
  // a reset by a killed process is an end
  stream.on('error', () => undefined);
}

export interface SandboxStreams {
  /** the engine's standard output: messages, and whatever else it prints */
  readonly messages: Readable;
  /** the engine's standard input; its end tells the engine that nobody is left to report to */
  readonly input: Writable;
  /** everything else that the sandbox says */
  readonly diagnostics: readonly Readable[];
  /** lines of it that mean nothing to anybody who reads an error report */
  readonly ignoredLines?: RegExp;
}

/** A sandbox that runs as a child process, whatever is in it. Kernel kinds differ in streams and in how they end. */
export class SandboxProcess implements Sandbox {
  readonly pid: number;
  readonly exited: Promise<SandboxExit>;
  /** the guest's own word on how the engine ended, where the child's exit code does not say it */
  engineCode: number | null = null;
  stall: SandboxExit['stall'] = null;

  private readonly child: ChildProcess;
  private readonly input: Writable;
  private readonly ignoredLines: RegExp;
  private readonly listeners: ((line: string) => void)[] = [];
  private readonly messageListeners: (() => void)[] = [];
  private readonly diagnosticListeners: ((line: string) => void)[] = [];
  private earlyMessages: string[] | null = [];
  /** what was sent before the engine spoke: until then nobody reads the guest's console, and a line is lost there */
  private unsent: SandboxLine[] | null = [];
  private recentOutput = '';

  constructor(pid: number, child: ChildProcess, streams: SandboxStreams) {
    this.pid = pid;
    this.child = child;
    this.input = streams.input;
    this.input.on('error', () => undefined);
    onEachLine(streams.messages, (line) => this.handleLine(line));
    this.ignoredLines = streams.ignoredLines ?? /^$/;
    for (const stream of streams.diagnostics)
      onEachLine(stream, (line) => this.handleDiagnostic(line));
    this.exited = new Promise((resolve) => {
      child.once('close', (code, signal) => resolve(this.toExit(code, signal)));
    });
  }

  onLine(listener: (line: string) => void): void {
    this.listeners.push(listener);
    const early = this.earlyMessages;
    this.earlyMessages = null;
    for (const line of early ?? []) listener(line);
  }

  /** Called for every message, without keeping the early ones. */
  onMessage(listener: () => void): void {
    this.messageListeners.push(listener);
  }

  /** Gives what ends the listening. */
  onDiagnostic(listener: (line: string) => void): () => void {
    this.diagnosticListeners.push(listener);
    return () => {
      this.diagnosticListeners.splice(this.diagnosticListeners.indexOf(listener), 1);
    };
  }

  output(): string {
    return this.recentOutput.slice(-MAX_OUTPUT_CHARACTERS);
  }

  send(line: SandboxLine): void {
    if (this.unsent !== null) this.unsent.push(line);
    else if (this.input.writable) this.input.write(`${line}\n`);
  }

  /** Asks the kernel who is running (SIGUSR2); false where there is nobody to ask, or not yet: it would end by that. */
  requestStatus(): boolean {
    return handlesSignal(this.pid, 'SIGUSR2') && this.child.kill('SIGUSR2');
  }

  kill(): void {
    this.child.kill('SIGKILL');
  }

  /** Lines before the first listener are kept for it. */
  private handleLine(line: string): void {
    if (!line.startsWith('{')) {
      this.handleDiagnostic(line);
      return;
    }
    const unsent = this.unsent ?? [];
    this.unsent = null;
    for (const queued of unsent) this.send(queued);
    this.earlyMessages?.push(line);
    for (const listener of this.listeners) listener(line);
    for (const listener of this.messageListeners) listener();
  }

  private handleDiagnostic(line: string): void {
    for (const listener of this.diagnosticListeners) listener(line);
    if (line === '' || this.ignoredLines.test(line)) return;
    this.recentOutput += `${line}\n`;
    if (this.recentOutput.length > 2 * MAX_OUTPUT_CHARACTERS)
      this.recentOutput = this.recentOutput.slice(-MAX_OUTPUT_CHARACTERS);
  }

  /** A shell in between reports a signal as 128 + its number (POSIX sh, 2.8.2). */
  private toExit(childCode: number | null, childSignal: string | null): SandboxExit {
    const code = this.engineCode ?? childCode;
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
