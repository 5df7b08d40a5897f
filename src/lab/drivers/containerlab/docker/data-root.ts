import { cpSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { libc } from '../../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../../../base/linux/syscall/mount.ts';

/**
 * Mounts an in-memory dockerd data root with the images of the read-only data root `source`. It copies the small
 * metadata files and bind-mounts the layers. Any number of daemons can share the images, and container writes disappear
 * with the mounts.
 *
 * The data root must be a mount point. Otherwise dockerd binds it onto itself, which hides the layers.
 */
export function mountDataRoot(source: string, dataRoot: string): void {
  mountTmpfs(dataRoot);
  cpSync(join(source, 'image'), join(dataRoot, 'image'), { recursive: true });
  const layers = join(dataRoot, 'overlay2');
  mountTmpfs(layers);
  for (const name of readdirSync(join(source, 'overlay2'))) {
    const from = join(source, 'overlay2', name);
    const to = join(layers, name);
    cpSync(from, to, { recursive: true, verbatimSymlinks: true, filter: (path) => path !== join(from, 'diff') });
    // The directory `l` contains only symbolic links, the short names of the layers.
    if (name === 'l') continue;
    mkdirSync(join(to, 'diff'));
    libc.mount(join(from, 'diff'), join(to, 'diff'), null, MOUNT_FLAG.BIND, null);
  }
}

export function mountTmpfs(path: string): void {
  mkdirSync(path, { recursive: true });
  libc.mount('docker', path, 'tmpfs', 0, 'mode=711');
}
