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
  const name = `pipe:[${fstatSync(fd).ino}]`;
  const append = (chunk: Buffer): void => {
    outputTailByPipe.set(
      name,
      Buffer.concat([outputTailByPipe.get(name) ?? Buffer.alloc(0), chunk]).subarray(-TAIL_BYTES),
    );
  };
  append(Buffer.from(earlier.slice(-TAIL_BYTES)));
  stream.on('data', (chunk: Buffer) => {
    append(chunk);
    onOutput?.(chunk);
  });
}

/**
 * Returns the latest output of a pipe, or undefined if chaos does not read that pipe.
 * @param pipe for example 'pipe:[4711]'
 */
export function getBackgroundOutput(pipe: string): string | undefined {
  return outputTailByPipe.get(pipe)?.toString('utf8');
}
