import { constants, mkdirSync, openSync } from 'node:fs';
import { ownDescriptor } from '../fs/with-file.ts';
import { libc, O } from './libc.ts';

/** Flags of mount(2). */
export const MOUNT_FLAG = {
  RDONLY: 1,
  NOSUID: 2,
  NODEV: 4,
  NOEXEC: 8,
  REMOUNT: 32,
  NOATIME: 0x400,
  BIND: 0x1000,
  MOVE: 0x2000,
  REC: 0x4000,
  PRIVATE: 0x40000,
} as const;

/**
 * The umount2(2) flag for a lazy unmount: the mount disappears immediately and is freed when it is no longer in use.
 */
export const MNT_DETACH = 2;

/** System call numbers, which are the same on all architectures since Linux 5.2 (asm-generic/unistd.h). */
const SYSCALL = { openTree: 428, moveMount: 429, fsconfig: 431, fspick: 433 } as const;
const AT_FDCWD = -100;
const AT_SYMLINK_NOFOLLOW = 0x100;
const AT_RECURSIVE = 0x8000;
const OPEN_TREE_CLONE = 1;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const FSPICK_CLOEXEC = 1;
const FSCONFIG = { SET_STRING: 1, RECONFIGURE: 7 } as const;

/**
 * Resizes a tmpfs(5). It does not use mount(2), which rejects a file system that is no longer mounted in any namespace.
 * @param mountPoint the mount point, or /proc/self/fd/N for the root directory of the tmpfs
 */
export function resizeTmpfs(mountPoint: string, bytes: number): void {
  using context = ownDescriptor(libc.fspick(SYSCALL.fspick, AT_FDCWD, mountPoint, FSPICK_CLOEXEC));
  libc.fsconfig(SYSCALL.fsconfig, context.fd, FSCONFIG.SET_STRING, 'size', String(bytes), 0);
  libc.fsconfig(SYSCALL.fsconfig, context.fd, FSCONFIG.RECONFIGURE, null, null, 0);
}

/** Mounts an empty tmpfs(5) in which every user can create files. Returns a descriptor for its root. */
export function mountScratchTmpfs(mountPoint: string, bytes: number): number {
  mkdirSync(mountPoint, { recursive: true });
  // With the sticky bit, the fs.protected_* settings would restrict links and pipes in the directory.
  libc.mount('node', mountPoint, 'tmpfs', MOUNT_FLAG.NOSUID | MOUNT_FLAG.NODEV, `mode=777,size=${bytes}`);
  return openSync(mountPoint, constants.O_DIRECTORY);
}

/** Makes one mount read-only. The mounts below it and other mounts of its file system stay writable. */
export function remountReadOnly(mountPoint: string): void {
  libc.mount('', mountPoint, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REMOUNT | MOUNT_FLAG.RDONLY, null);
}

/** Returns a descriptor for a detached copy of the mounts at and below `path`. Closing it unmounts the copy. */
export function cloneMounts(path: string): number {
  return libc.open_tree(SYSCALL.openTree, AT_FDCWD, path, OPEN_TREE_CLONE | AT_RECURSIVE | O.CLOEXEC);
}

/** Mounts the symbolic link `link` itself over the file `target`. mount(2) would follow the link. */
export function bindSymbolicLink(link: string, target: string): void {
  const flags = OPEN_TREE_CLONE | AT_SYMLINK_NOFOLLOW | O.CLOEXEC;
  using tree = ownDescriptor(libc.open_tree(SYSCALL.openTree, AT_FDCWD, link, flags));
  libc.move_mount(SYSCALL.moveMount, tree.fd, '', AT_FDCWD, target, MOVE_MOUNT_F_EMPTY_PATH);
}
