import { closeSync, existsSync, fstatSync, openSync, statSync } from 'node:fs';
import { libcUnchecked, errnoName, lastErrno } from '../syscall/libc.ts';

/** flock(2) */
const LOCK = { SHARED: 1, EXCLUSIVE: 2, NO_WAIT: 4 } as const;

/**
 * Lock an open file for its descriptor alone, without waiting; the kernel lets go of that with the last copy of it.
 * Gives 'ours', 'taken' where somebody else has it, or the errno where it cannot be had ('EOPNOTSUPP').
 */
export function tryLock(fd: number): string {
  return lock(fd, LOCK.EXCLUSIVE);
}

/** The same lock for any number of holders, while nobody has it alone. */
export function trySharedLock(fd: number): string {
  return lock(fd, LOCK.SHARED);
}

function lock(fd: number, kind: number): string {
  if (libcUnchecked.flock(fd, kind | LOCK.NO_WAIT) >= 0) return 'ours';
  const code = errnoName(lastErrno());
  return code === 'EWOULDBLOCK' || code === 'EAGAIN' ? 'taken' : code;
}

/** Make a file and lock it. Gives the descriptor; undefined where somebody has it. */
export function acquireLockFile(path: string): number | undefined {
  for (;;) {
    const fd = openSync(path, 'a');
    if (tryLock(fd) === 'taken') {
      closeSync(fd);
      return undefined;
    }
    // whoever had it may have removed it meanwhile
    if (statSync(path, { throwIfNoEntry: false })?.ino === fstatSync(fd).ino) return fd;
    closeSync(fd);
  }
}

export function isLocked(path: string): boolean {
  if (!existsSync(path)) return false;
  const fd = openSync(path, 'r');
  try {
    return tryLock(fd) === 'taken';
  } finally {
    closeSync(fd);
  }
}
