import { closeSync, existsSync, mkdirSync, openSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { libc, O } from '../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../base/linux/syscall/mount.ts';

/**
 * Mounts an empty tmpfs over `path`, in which only `visiblePaths` stay visible. Call it in a private mount namespace.
 * Anything written to the tmpfs disappears with the namespace.
 */
export function coverWithTmpfs(path: string, visiblePaths: readonly string[]): void {
  if (!existsSync(path)) return;
  const visibleEntries = visiblePaths
    .filter((each) => each.startsWith(`${path}/`) && existsSync(each))
    .map((each) => ({
      path: each,
      isDirectory: statSync(each).isDirectory(),
      // O_PATH only provides a handle for the bind mount.
      fd: openSync(each, O.PATH),
    }));
  const mode = (statSync(path).mode & 0o7777).toString(8);
  libc.mount('chaos', path, 'tmpfs', 0, `mode=${mode}`);
  for (const { path: target, isDirectory, fd } of visibleEntries) {
    mkdirSync(isDirectory ? target : dirname(target), { recursive: true });
    if (!isDirectory) writeFileSync(target, '');
    libc.mount(`/proc/self/fd/${fd}`, target, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
    closeSync(fd);
  }
}

/** Like `coverWithTmpfs`, but keeps all existing entries. New ones, such as /opt/containerd, do not reach the host. */
export function isolateNewEntries(path: string): void {
  if (!existsSync(path)) return;
  const entries = readdirSync(path).map((name) => join(path, name));
  coverWithTmpfs(path, entries);
}

/** Mounts an overlay that redirects writes to `path` into `tmpfsDirectory`. Call it in a private mount namespace. */
export function coverWithOverlay(path: string, tmpfsDirectory: string): void {
  if (!existsSync(path)) return;
  const upper = join(tmpfsDirectory, 'upper', path);
  const work = join(tmpfsDirectory, 'work', path);
  for (const each of [upper, work]) mkdirSync(each, { recursive: true });
  libc.mount('chaos', path, 'overlay', 0, `lowerdir=${path},upperdir=${upper},workdir=${work}`);
}
