import { spawn } from 'node:child_process';
import { closeSync, fchmodSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../base/errors/chaos-error.ts';

/**
 * Takes an exclusive lock on a directory. Calls `onWait` if another process holds the lock.
 * flock(1) locks the file descriptor that it inherits, so the lock remains after flock exits. It is held while any
 * process has that descriptor open, including a build step that outlives this process. A killed build leaves no stale
 * lock.
 */
export async function lockDirectory(
  directory: string,
  onWait: (holderPid: string) => void,
): Promise<{ readonly fd: number; release(): void }> {
  const path = join(directory, 'lock');
  // Only the owner may open the file, because any user who can open it could hold the lock forever.
  const fd = openSync(path, 'a+', 0o600);
  fchmodSync(fd, 0o600);
  if ((await flock(fd, '--nonblock')) !== 0) {
    onWait(readFileSync(path, 'utf8').trim());
    const code = await flock(fd);
    if (code !== 0) {
      closeSync(fd);
      throw new ChaosError('cannot-run-here', `cannot lock ${path} (flock exited with code ${code})`, {
        hint: 'run: apt-get install util-linux',
      });
    }
  }
  writeFileSync(path, `${process.pid}\n`);
  return { fd, release: () => closeSync(fd) };
}

function flock(fd: number, ...options: string[]): Promise<number> {
  const child = spawn('flock', ['--exclusive', ...options, '3'], {
    stdio: ['ignore', 'ignore', 'ignore', fd],
  });
  return new Promise((resolve) => {
    child.once('error', () => resolve(127));
    child.once('exit', (code) => resolve(code ?? 1));
  });
}
