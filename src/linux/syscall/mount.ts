import { closeSync } from 'node:fs';
import { libc } from './libc.ts';

/** Flags of mount(2). */
export const MOUNT_FLAG = {
  RDONLY: 1,
  NOSUID: 2,
  NODEV: 4,
  NOEXEC: 8,
  REMOUNT: 32,
  BIND: 0x1000,
  MOVE: 0x2000,
  REC: 0x4000,
  PRIVATE: 0x40000,
} as const;

/** umount2(2): away at once, gone when nobody uses it any more */
export const MNT_DETACH = 2;

/** Numbers of system calls, the same on every machine since Linux 5.2 (asm-generic/unistd.h). */
const SYSCALL = { fsconfig: 431, fspick: 433 } as const;
const AT_FDCWD = -100;
const FSPICK_CLOEXEC = 1;
const FSCONFIG = { SET_STRING: 1, RECONFIGURE: 7 } as const;

/**
 * Give a tmpfs another size, tmpfs(5). `at`: where it is mounted, or /proc/self/fd/N of its root directory: mount(2) would
 * refuse one that is mounted in no namespace any more.
 */
export function resizeTmpfs(mountPoint: string, bytes: number): void {
  const fd = libc.fspick(SYSCALL.fspick, AT_FDCWD, mountPoint, FSPICK_CLOEXEC);
  try {
    libc.fsconfig(SYSCALL.fsconfig, fd, FSCONFIG.SET_STRING, 'size', String(bytes), 0);
    libc.fsconfig(SYSCALL.fsconfig, fd, FSCONFIG.RECONFIGURE, null, null, 0);
  } finally {
    closeSync(fd);
  }
}
