import { appendFileSync, closeSync, fchmodSync, openSync } from 'node:fs';
import { Socket, type OnReadOpts, type SocketConstructorOpts } from 'node:net';
import { ReadStream } from 'node:tty';
import { createOutputRecorder } from '../../../base/linux/process/background-output.ts';
import { createPipe } from '../../../base/linux/process/pipes.ts';
import type { TerminalProcess } from '../../../base/linux/process/terminal.ts';
import { libcUnchecked } from '../../../base/linux/syscall/libc.ts';
import { TerminalText } from '../shell/terminal-text.ts';

/** The default of /proc/sys/fs/pipe-max-size, so that one read empties a pipe. */
const BUFFER_BYTES = 2 ** 20;
/** All daemons share it, because each chunk is written before the next read. */
const buffer = Buffer.allocUnsafe(BUFFER_BYTES);

/** The stdout and stderr of a daemon. */
export interface DaemonOutput {
  /** Close it after the spawn. */
  readonly fd: number;
  /** Appends the output that is still in transit to the log. */
  readonly flush?: () => void;
}

/**
 * Returns a pipe whose data is appended to a log. If a daemon's output is the log itself, `echo x > /dev/stderr` opens
 * the log again and truncates it.
 */
export function openOutputPipe(logPath: string): DaemonOutput {
  const { read, write } = createPipe();
  // A daemon may open /dev/stderr after it has changed its user.
  fchmodSync(write, 0o622);
  const open = (onread: OnReadOpts): Socket =>
    new Socket({ fd: read, writable: false, onread } as SocketConstructorOpts);
  return { fd: write, flush: copyToLog({ readFd: read, writeFd: write, open, convert: (chunk) => chunk }, logPath) };
}

/** Appends the output of a terminal to a log. Returns a function that appends the output that is still in transit. */
export function logTerminal({ masterFd, slaveFd }: Omit<TerminalProcess, 'child'>, logPath: string): () => void {
  const text = new TerminalText();
  const open = (onread: OnReadOpts): Socket => new ReadStream(masterFd, { onread } as SocketConstructorOpts).resume();
  return copyToLog({ readFd: masterFd, writeFd: slaveFd, open, convert: (chunk) => text.convert(chunk) }, logPath);
}

interface OutputChannel {
  readonly readFd: number;
  readonly writeFd: number;
  /** With `onread`, the socket buffers nothing. It owns `readFd`, which must be non-blocking afterwards. */
  readonly open: (onread: OnReadOpts) => Socket;
  readonly convert: (chunk: Buffer) => Buffer;
}

function copyToLog({ readFd, writeFd, open, convert }: OutputChannel, logPath: string): () => void {
  const log = openSync(logPath, 'a');
  // The crash report of a child process quotes its last output.
  const record = createOutputRecorder(writeFd, logPath);
  const callback = (length: number): boolean => {
    const text = convert(buffer.subarray(0, length));
    record(text);
    try {
      appendFileSync(log, text);
    } catch {
      // The run directory is full, which the event log reports.
    }
    return true;
  };
  const socket = open({ buffer, callback });
  const flush = (): void => {
    // A terminal returns at most 4 KiB per read. The limit ends the loop if another process keeps writing.
    for (let total = 0; total < BUFFER_BYTES && !socket.destroyed;) {
      const length = libcUnchecked.read(readFd, buffer, buffer.length);
      if (length <= 0) return;
      callback(length);
      total += length;
    }
  };
  // When the last writer closes a terminal, libuv reports the end after one read.
  socket.prependOnceListener('end', flush);
  socket.on('error', () => undefined);
  socket.once('close', () => closeSync(log));
  socket.unref();
  return flush;
}
