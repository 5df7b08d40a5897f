import { chmodSync, lstatSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { errorCode } from '../../errors/chaos-error.ts';
import { catchError } from '../../errors/catch-error.ts';

/** Recursively deletes a directory that this user owns, even if it contains read-only directories. */
export function removeTree(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    if (errorCode(error) !== 'EACCES') throw error;
    makeDirectoriesWritable(path);
    rmSync(path, { recursive: true, force: true });
  }
}

/** Does nothing if the directory has an entry, or is already gone. */
export function removeIfEmpty(path: string): void {
  catchError(['ENOTEMPTY', 'ENOENT'], () => rmdirSync(path));
}

function makeDirectoriesWritable(path: string): void {
  const stats = lstatSync(path);
  if (!stats.isDirectory() || stats.uid !== process.geteuid?.()) return;
  chmodSync(path, stats.mode | 0o700);
  for (const name of readdirSync(path)) makeDirectoriesWritable(join(path, name));
}
