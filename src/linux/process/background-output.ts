import { fstatSync } from 'node:fs';
import type { Readable } from 'node:stream';

const TAIL_BYTES = 4096;

/** The latest output on pipes that background processes hold open, by the pipe's name in /proc/<pid>/fd. */
const outputTailByPipe = new Map<string, Buffer>();

/**
 * Keeps reading a command's output pipe after the command has exited, because its background processes may still write
 * to it. Only the last `TAIL_BYTES` are kept.
 * @param earlier the output that has already been read
 */
export function followBackgroundOutput(stream: Readable, earlier: string, onOutput?: (chunk: Buffer) => void): void {
  // Node has no public accessor for the descriptor of a socket.
  const fd = (stream as { _handle?: { fd?: number } | null })._handle?.fd;
  if (fd === undefined || fd < 0) return;
  const append = createOutputRecorder(fd);
  append(Buffer.from(earlier.slice(-TAIL_BYTES)));
  stream.on('data', (chunk: Buffer) => {
    append(chunk);
    onOutput?.(chunk);
  });
}

/** Returns a function that keeps the data read from this pipe for `getBackgroundOutput`. */
export function createOutputRecorder(fd: number): (chunk: Buffer) => void {
  const name = `pipe:[${fstatSync(fd).ino}]`;
  return (chunk) => {
    const earlier = outputTailByPipe.get(name) ?? Buffer.alloc(0);
    outputTailByPipe.set(name, Buffer.concat([earlier, chunk.subarray(-TAIL_BYTES)]).subarray(-TAIL_BYTES));
  };
}

/**
 * Returns the latest output of a pipe, or undefined if chaos does not read that pipe.
 * @param pipe for example 'pipe:[4711]'
 */
export function getBackgroundOutput(pipe: string): string | undefined {
  return outputTailByPipe.get(pipe)?.toString('utf8');
}
