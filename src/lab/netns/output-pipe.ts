import { appendFileSync, closeSync, fchmodSync, openSync } from 'node:fs';
import { Socket, type SocketConstructorOpts } from 'node:net';
import { createOutputRecorder } from '../../linux/process/background-output.ts';
import { createPipe } from '../../linux/process/pipes.ts';
import { libcUnchecked } from '../../linux/syscall/libc.ts';

/** The default of /proc/sys/fs/pipe-max-size, so that one read empties a pipe. */
const BUFFER_BYTES = 2 ** 20;

/** The stdout and stderr of a daemon. */
export interface DaemonOutput {
  /** Close it after the spawn. */
  readonly fd: number;
  /** Appends the output that is still in transit to the log. */
  flush?(): void;
}

/**
 * Returns a pipe whose data is appended to a log. If a daemon's output is the log itself, `echo x > /dev/stderr` opens
 * the log again and truncates it.
 */
export function openOutputPipe(logPath: string): DaemonOutput {
  const log = openSync(logPath, 'a');
  const { read, write } = createPipe();
  // A daemon may open /dev/stderr after it has changed its user.
  fchmodSync(write, 0o622);
  const buffer = Buffer.allocUnsafe(BUFFER_BYTES);
  // The crash report of a child process quotes its last output.
  const record = createOutputRecorder(read, logPath);
  const callback = (length: number): boolean => {
    if (length <= 0) return true;
    record(buffer.subarray(0, length));
    try {
      appendFileSync(log, buffer.subarray(0, length));
    } catch {
      // The run directory is full, which the event log reports.
    }
    return true;
  };
  // With `onread`, the socket buffers nothing. It also makes the descriptor non-blocking.
  const socket = new Socket({ fd: read, writable: false, onread: { buffer, callback } } as SocketConstructorOpts);
  socket.on('error', () => undefined);
  socket.once('close', () => closeSync(log));
  socket.unref();
  return {
    fd: write,
    flush() {
      if (!socket.destroyed) callback(libcUnchecked.read(read, buffer, buffer.length));
    },
  };
}
