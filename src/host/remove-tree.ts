import { chmodSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** Remove what is ours, copies of directories that nobody may write to included. */
export function removeTree(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    openDirectories(path);
    rmSync(path, { recursive: true, force: true });
  }
}

function openDirectories(path: string): void {
  const status = lstatSync(path);
  if (!status.isDirectory() || status.uid !== process.geteuid?.()) return;
  chmodSync(path, status.mode | 0o700);
  for (const name of readdirSync(path)) openDirectories(join(path, name));
}
