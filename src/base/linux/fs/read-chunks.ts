import { createHash } from 'node:crypto';
import { readSync } from 'node:fs';
import { openFile } from './with-file.ts';

/** Larger buffers make V8 collect garbage more often, even if the file is short. */
const CHUNK_BYTES = 64 * 1024;

/** Reads a file of any size. All chunks share one buffer, so use each chunk before you request the next. */
export function* readChunks(path: string): Generator<Buffer, undefined> {
  using file = openFile(path, 'r');
  const chunk = Buffer.allocUnsafe(CHUNK_BYTES);
  for (let length; (length = readSync(file.fd, chunk)) > 0;) yield chunk.subarray(0, length);
}

/** Returns the SHA-256 of a file of any size, in hex. */
export function hashFile(path: string): string {
  const hash = createHash('sha256');
  for (const chunk of readChunks(path)) hash.update(chunk);
  return hash.digest('hex');
}
