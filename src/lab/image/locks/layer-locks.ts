import { fstatSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { trySharedLock, tryLock } from '../../../base/linux/fs/file-lock.ts';
import { readIfExists, readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { readArgv } from '../../../base/linux/process/processes.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';

/**
 * Takes a shared lock on each layer, so that it cannot be removed while a lab uses it. The locks are held until the
 * result is disposed or the process exits.
 * @throws ChaosError 'cannot-run-here' if a layer is being removed
 */
export function lockLayersForUse(directories: readonly string[]): Disposable {
  using locks = new DisposableStack();
  for (const directory of directories) {
    const fd = locks.use(readIfExists(() => openFile(directory, 'r')))?.fd;
    if (fd !== undefined && trySharedLock(fd) !== 'busy' && isSameDirectory(directory, fd)) continue;
    throw new ChaosError('cannot-run-here', 'an image that the lab needs is being removed', {
      hint: 'try again when the removal has finished; built-in images are rebuilt automatically',
    });
  }
  return locks.move();
}

/** The directory may have been moved between opening and locking it. */
function isSameDirectory(directory: string, fd: number): boolean {
  return statSync(directory, { throwIfNoEntry: false })?.ino === fstatSync(fd).ino;
}

/** Layers that are locked for removal, until this is disposed. */
export interface LockedLayers extends Disposable {
  readonly directories: readonly string[];
}

/**
 * Locks layers for removal.
 * @param optional Layers that are skipped if they are in use.
 * @throws ChaosError 'cannot-run-here' with the processes that use any of `directories`
 */
export function lockUnusedLayers(directories: readonly string[], optional: readonly string[]): LockedLayers {
  using locks = new DisposableStack();
  const unused = [...directories, ...optional].filter((path) => tryLock(locks.use(openFile(path, 'r')).fd) !== 'busy');
  const busy = directories.filter((path) => !unused.includes(path));
  if (busy.length === 0) return Object.assign(locks.move(), { directories: unused });
  const lockHolders = unique(busy.flatMap(describeLockHolders));
  throw new ChaosError('cannot-run-here', `the image is in use by ${lockHolders.join(', ') || 'another process'}`, {
    hint: 'wait for the run to end, or find the lab with chaos lab list and stop it with chaos lab down NAME',
  });
}

/** Lists the lock holders from /proc/locks, such as 'chaos run a.yml (pid 7)' or 'the lab pair (pid 9)'. */
function describeLockHolders(directory: string): readonly string[] {
  const { ino } = statSync(directory);
  const lock = new RegExp(`^\\d+: FLOCK +\\S+ +READ +(\\d+) \\S+:${ino} `, 'gm');
  return [...readTextOrEmpty('/proc/locks').matchAll(lock)].map(([, pid = '']) => {
    const argv = readArgv(Number(pid));
    const program = argv.findIndex((word) => /(?:main\.js|chaos|chaoslab)$/.test(word));
    const words = argv.slice(program + 1);
    const [first = ''] = words;
    // The process that runs a background lab has the lab's directory as its only argument.
    const isLab = words.length === 1 && first.startsWith('/');
    const description = isLab ? `the lab ${basename(first)}` : ['chaos', ...words].join(' ');
    return `${program < 0 ? 'another process' : description} (pid ${pid})`;
  });
}
