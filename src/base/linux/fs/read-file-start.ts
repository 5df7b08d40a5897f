import { closeSync, openSync, readSync } from 'node:fs';

/** Reads at most `maxBytes` from the start of a file. */
export function readFileStart(path: string, maxBytes: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const start = Buffer.alloc(maxBytes);
    return start.subarray(0, readSync(file, start));
  } finally {
    closeSync(file);
  }
}
