import { spawn } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import { distDirectory } from '../../../experiment/kernel/package-paths.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { listPendingUndoDirectories } from '../directory/run-directory.ts';

/**
 * Creates a temporary run directory that is removed on disposal. A background shell waits on a pipe from this process.
 * If this process is killed, the pipe closes and the shell runs remove-scratch-main.ts.
 */
export function createScratchDirectory(environment: Environment): Disposable & { readonly path: string } {
  const cleanupScript = join(distDirectory(), 'orchestration', 'runner', 'debug', 'remove-scratch-main.js');
  const path = mkdtempSync(join(tmpdir(), 'chaos-debug-'));
  const cleanupShell = spawn('/bin/sh', ['-c', 'read _ || exec "$@"', 'sh', process.execPath, cleanupScript, path], {
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
    cwd: '/',
    env: environment,
  });
  cleanupShell.unref();
  return {
    path,
    [Symbol.dispose]() {
      removeScratch(path, environment);
      cleanupShell.kill();
      cleanupShell.stdin.destroy();
    },
  };
}

/**
 * Removes the directory. Keeps it and returns false while its journal is needed to undo changes outside the sandbox.
 */
export function removeScratch(path: string, environment: Environment): boolean {
  if (listPendingUndoDirectories(environment).includes(path)) return false;
  removeTree(path);
  return true;
}
