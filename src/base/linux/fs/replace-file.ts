import { readFileSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';

/**
 * Replaces a file atomically, so that readers see either the old or the new content. With `flush`, that also holds after
 * a power failure.
 */
export function replaceFile(path: string, text: string, { mode = 0o666, flush = true } = {}): void {
  const temporary = `${path}.${process.pid}.new`;
  try {
    writeFileSync(temporary, text, { mode, flush });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { force: true });
    // The error has the temporary path, or none if it comes from an open file descriptor.
    throw error instanceof Error ? Object.assign(error, { path }) : error;
  }
}

/** Changes the text of a file atomically, and keeps its modification time. */
export function editFile(path: string, change: (text: string) => string): void {
  const [text, { atime, mtime }] = [readFileSync(path, 'utf8'), statSync(path)];
  const changed = change(text);
  if (changed === text) return;
  replaceFile(path, changed);
  utimesSync(path, atime, mtime);
}
