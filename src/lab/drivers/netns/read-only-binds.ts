import { closeSync, existsSync, realpathSync } from 'node:fs';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { cloneMounts, MOUNT_FLAG, remountReadOnly } from '../../../base/linux/syscall/mount.ts';
import { isAtOrBelow } from '../../../model/service/disks.ts';
import type { TopologyBind } from '../../../model/topology/topology.ts';

/** Protects a node's copies of its `:ro` binds for one boot, by mounting each copy read-only onto itself. */
export class ReadOnlyBinds {
  /** The targets, without symbolic links. */
  readonly #paths: readonly string[];
  /** The node's mounts as they were before. Only the engine can reach them. */
  readonly #writableRootFd: number;

  /** Call it inside the node, after its files are written and before its programs start. */
  constructor(binds: readonly TopologyBind[]) {
    const resolved = binds
      // In an earlier boot, the node may have removed a copy from a disk.
      .filter(({ target }) => existsSync(target))
      .map(({ target, readOnly }) => ({ path: realpathSync(target), readOnly }))
      .sort((a, b) => a.path.length - b.path.length);
    this.#paths = resolved.filter(({ readOnly }) => readOnly).map(({ path }) => path);
    this.#writableRootFd = cloneMounts('/');
    // As in Docker, another bind, a tmpfs or a disk inside a read-only directory stays writable. A new mount inherits the
    // flags of its source, so all mounts must exist before the first becomes read-only.
    for (const { path } of resolved) {
      if (this.#contains(path)) libc.mount(path, path, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
    }
    for (const path of this.#paths) remountReadOnly(path);
  }

  /** Returns a writable path to a file in the node, or undefined if the file is outside the read-only binds. */
  locate(file: ConfinedPath): ConfinedPath | undefined {
    const { path } = file.resolve();
    return this.#contains(path) ? new ConfinedPath(`/proc/self/fd/${this.#writableRootFd}`, path) : undefined;
  }

  close(): void {
    closeSync(this.#writableRootFd);
  }

  #contains(path: string): boolean {
    return this.#paths.some((target) => isAtOrBelow(path, target));
  }
}
