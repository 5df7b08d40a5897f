import { appendFileSync, fstatSync, statSync, type Stats } from 'node:fs';
import type { Readable } from 'node:stream';
import { readOrDefault } from '../fs/read-or-default.ts';
import { readProcLink } from './process-details.ts';

const TAIL_BYTES = 4096;

/** The latest output and the log of each pipe or terminal that processes hold open, by `readStreamName`. */
const outputByPipe = new Map<string, { tail: Buffer; readonly logPath: string | undefined }>();

/**
 * Keeps reading a command's output pipe after the command has exited, because its background processes may still write
 * to it. Only the last `TAIL_BYTES` are kept.
 * @param earlier the output that has already been read
 * @param logPath the file to which later output is appended
 */
export function followBackgroundOutput(stream: Readable, earlier: string, logPath?: string): void {
  // Node has no public accessor for the descriptor of a socket.
  const fd = (stream as { _handle?: { fd?: number } | null })._handle?.fd;
  if (fd === undefined || fd < 0) return;
  const append = createOutputRecorder(fd, logPath);
  append(Buffer.from(earlier.slice(-TAIL_BYTES)));
  stream.on('data', (chunk: Buffer) => {
    append(chunk);
    try {
      if (logPath !== undefined) appendFileSync(logPath, chunk);
    } catch {
      // A full disk must not crash the engine. The event log reports it.
    }
  });
}

/** Returns a function that keeps the data read from this pipe for `getBackgroundOutput`. */
export function createOutputRecorder(fd: number, logPath: string | undefined): (chunk: Buffer) => void {
  const output = { tail: Buffer.alloc(0), logPath };
  const stats = fstatSync(fd);
  outputByPipe.set(stats.isCharacterDevice() ? formatTerminal(stats) : `pipe:[${stats.ino}]`, output);
  return (chunk) => {
    output.tail = Buffer.concat([output.tail, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES);
  };
}

/** Returns the target of /proc/<pid>/fd/<fd>. A terminal gets another name, because each node has a /dev/pts/0. */
export function readStreamName(pid: number, fd: number): string {
  const target = readProcLink(pid, `fd/${fd}`);
  if (!target.startsWith('/dev/pts/')) return target;
  return readOrDefault(target, () => formatTerminal(statSync(`/proc/${pid}/fd/${fd}`)));
}

function formatTerminal({ dev, ino }: Stats): string {
  return `terminal:[${dev} ${ino}]`;
}

/** Returns the log file that receives the data of a pipe, or undefined if there is none. */
export function getPipeLog(pipe: string): string | undefined {
  return outputByPipe.get(pipe)?.logPath;
}

/**
 * Returns the latest output of a pipe, or undefined if chaos does not read that pipe.
 * @param pipe for example 'pipe:[4711]'
 */
export function getBackgroundOutput(pipe: string): string | undefined {
  return outputByPipe.get(pipe)?.tail.toString('utf8');
}
