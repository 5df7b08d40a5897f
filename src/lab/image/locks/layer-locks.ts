import { closeSync, fstatSync, openSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import { trySharedLock, tryLock } from '../../../base/linux/fs/file-lock.ts';
import { readIfExists, readTextOrEmpty } from '../../../base/linux/fs/read-or-default.ts';
import { readArgv } from '../../../base/linux/process/processes.ts';

/**
 * Takes a shared lock on each layer, so that it cannot be removed while a lab uses it. The locks are held until the
 * result is disposed or the process exits.
 * @throws ChaosError 'cannot-run-here' if a layer is being removed
 */
export function lockLayersForUse(directories: readonly string[]): Disposable {
  const fds: number[] = [];
  const release = (): void => {
    for (const fd of fds.splice(0)) closeSync(fd);
  };
  for (const directory of directories) {
    const fd = readIfExists(() => openSync(directory, 'r'));
    if (fd !== undefined) fds.push(fd);
    if (fd !== undefined && trySharedLock(fd) !== 'busy' && isSameDirectory(directory, fd)) continue;
    release();
    throw new ChaosError('cannot-run-here', 'an image that the lab needs is being removed', {
      hint: 'try again when the removal has finished; built-in images are rebuilt automatically',
    });
  }
  return { [Symbol.dispose]: release };
}

/** The directory may have been moved between opening and locking it. */
function isSameDirectory(directory: string, fd: number): boolean {
  return statSync(directory, { throwIfNoEntry: false })?.ino === fstatSync(fd).ino;
}

/** Layers that are locked for removal. */
export interface LockedLayers {
  readonly directories: readonly string[];
  readonly release: () => void;
}

/**
 * Locks layers for removal.
 * @param optional Layers that are skipped if they are in use.
 * @throws ChaosError 'cannot-run-here' with the processes that use any of `directories`
 */
export function lockUnusedLayers(directories: readonly string[], optional: readonly string[]): LockedLayers {
  const opened = [...directories, ...optional].map((directory) => ({ directory, fd: openSync(directory, 'r') }));
  const release = (): void => {
    for (const { fd } of opened) closeSync(fd);
  };
  const busyDirectories = opened.filter(({ fd }) => tryLock(fd) === 'busy').map((each) => each.directory);
  const requiredButBusy = busyDirectories.filter((path) => directories.includes(path));
  if (requiredButBusy.length === 0) {
    const unused = opened.map((each) => each.directory).filter((path) => !busyDirectories.includes(path));
    return { directories: unused, release };
  }
  const lockHolders = unique(requiredButBusy.flatMap(describeLockHolders));
  release();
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
