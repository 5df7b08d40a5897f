import { spawn } from 'node:child_process';
import { closeSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { removeTree } from '../../../base/linux/fs/remove-tree.ts';
import type { Caller } from '../caller.ts';
import { labLockPath, makeLabsDirectory, removeLab, tryLockLab, writeOwnerRecord } from './lab-directory.ts';

export interface RegisteredRun extends Disposable {
  readonly name: string;
  /** The socket that `chaos lab` commands connect to. */
  readonly socketPath: string;
}

/**
 * Makes the lab of a paused or failed run available to `chaos lab list`, `shell` and `exec`. Uses an unused name that
 * starts with `baseName`.
 */
export function registerRunAsLab(
  runDirectory: string,
  baseName: string,
  environment: Caller['environment'],
): RegisteredRun {
  for (let n = 1; ; n++) {
    const name = n === 1 ? baseName : `${baseName}-${n}`;
    const path = join(makeLabsDirectory(environment), name);
    const lock = tryLockLab(path);
    if (lock === undefined) continue;
    // If this process is killed, the pipe closes and this shell removes the lab's directory. The shell inherits the
    // lock, so the name stays reserved until then.
    const cleanupShell = spawn('/bin/sh', ['-c', 'read _ || rm -rf "$@"', 'sh', path, labLockPath(path)], {
      stdio: ['pipe', 'ignore', 'ignore', lock],
      detached: true,
      cwd: '/',
    });
    cleanupShell.unref();
    removeTree(path);
    mkdirSync(path);
    symlinkSync(join(runDirectory, 'run.json'), join(path, 'run.json'));
    writeOwnerRecord(path, new Date().toISOString());
    return {
      name,
      socketPath: join(path, 'control.sock'),
      [Symbol.dispose]() {
        cleanupShell.kill('SIGKILL');
        cleanupShell.stdin?.destroy();
        removeLab(path);
        closeSync(lock);
      },
    };
  }
}
