import { writeFileSync, writeSync, type WriteFileOptions } from 'node:fs';

/** Is it the disk, or the share of it that the user may have, that is full? */
export function isDiskFull(error: unknown): boolean {
  const { code } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** Of a file that is open already the kernel does not say the name when it cannot be written on. */
export function writeFileWithPathInError(
  path: string,
  text: string,
  options: WriteFileOptions = {},
): void {
  try {
    writeFileSync(path, text, options);
  } catch (error) {
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  }
}

/** All of it: near the end of a disk a single write(2) takes a part, and is no error. */
export function writeAll(file: number, text: string): void {
  const bytes = Buffer.from(text);
  for (let written = 0; written < bytes.length;) written += writeSync(file, bytes, written);
}
