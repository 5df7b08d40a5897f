import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { libc, O } from '../../linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../linux/syscall/mount.ts';

/**
 * In a mount namespace of ours: an empty directory in memory over `path`, in which only `keep` is what it was, where it
 * was. What somebody writes there is gone with the namespace.
 */
export function coverWithTmpfs(path: string, keep: readonly string[]): void {
  if (!existsSync(path)) return;
  const kept = keep
    .filter((each) => each.startsWith(`${path}/`) && existsSync(each))
    .map((each) => ({
      path: each,
      isDirectory: statSync(each).isDirectory(),
      // only a name for mounting it elsewhere
      fd: openSync(each, O.PATH),
    }));
  const mode = (statSync(path).mode & 0o7777).toString(8);
  libc.mount('chaos', path, 'tmpfs', 0, `mode=${mode}`);
  for (const { path: target, isDirectory, fd } of kept) {
    mkdirSync(isDirectory ? target : dirname(target), { recursive: true });
    if (!isDirectory) writeFileSync(target, '');
    libc.mount(`/proc/self/fd/${String(fd)}`, target, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
    closeSync(fd);
  }
}

/** As coverWithMemory; all that is in it stays, and what is new does not reach the machine (containerd: /opt/containerd). */
export function isolateNewEntries(path: string): void {
  if (!existsSync(path)) return;
  const entries = readdirSync(path).map((name) => join(path, name));
  coverWithTmpfs(
    path,
    entries.filter((each) => existsSync(each)),
  );
}

/** In a mount namespace of ours: what is written to these directories stays in `memory`, a directory of a tmpfs. */
export function coverWithOverlay(paths: readonly string[], tmpfsDirectory: string): void {
  for (const path of paths.filter((each) => existsSync(each))) {
    const [upper = '', work = ''] = ['upper', 'work'].map((name) =>
      join(tmpfsDirectory, name + path),
    );
    for (const each of [upper, work]) mkdirSync(each, { recursive: true });
    const options = `lowerdir=${path},upperdir=${upper},workdir=${work}`;
    libc.mount('chaos', path, 'overlay', 0, options);
  }
}
