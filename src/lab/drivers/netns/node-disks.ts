import { chmodSync, lstatSync, mkdirSync, readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import { Ext4Volume } from '../../../base/linux/block/ext4-volume.ts';
import { copyTree } from '../../../base/linux/fs/copy-tree.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../../base/linux/syscall/mount.ts';
import type { TmpfsDirectory } from '../../../model/service/service.ts';
import { DEFAULT_DISK_BYTES } from '../../../model/service/disks.ts';
import type { NodeDisk } from '../lab.ts';
import type { DiskSettings } from '../../../model/topology/topology.ts';
import { openFile } from '../../../base/linux/fs/with-file.ts';

/** The directory for node disks, in the engine's mount namespace. Their contents survive when a node is powered off. */
const DISKS_DIRECTORY = '/run/disks';

/** The data directory of a built-in image. It starts empty. */
export interface ImageDisk {
  readonly directory: TmpfsDirectory;
  /** The path in the engine's mount namespace. */
  readonly source: string;
}

/** The directories of a node that survive when it is powered off: those of its image, and those of the lab file. */
export class NodeDisks {
  readonly all: readonly NodeDisk[];
  readonly imageDisks: readonly ImageDisk[];
  readonly #declaredDisks: readonly NodeDisk[];
  readonly #node: string;
  #hasContent = false;

  /**
   * Creates empty disks. Call it once per node, in the engine's mount namespace.
   * @param isBlockDevice whether the disks are ext4 instead of tmpfs, which has no unsynced data
   */
  constructor(
    node: string,
    directories: readonly TmpfsDirectory[],
    declared: readonly DiskSettings[],
    isBlockDevice: boolean,
  ) {
    const all: NodeDisk[] = [];
    const create = (path: string, { options }: Pick<TmpfsDirectory, 'options'> = {}): NodeDisk => {
      const directory = `${DISKS_DIRECTORY}/${node}/${all.length}`;
      mkdirSync(directory, { recursive: true });
      const bytes = declared.find((each) => each.path === path)?.bytes;
      const volume = isBlockDevice ? new Ext4Volume(directory, bytes ?? DEFAULT_DISK_BYTES) : undefined;
      const size = bytes === undefined ? [] : `size=${bytes}`;
      if (volume === undefined)
        libc.mount('disk', directory, 'tmpfs', 0, ['mode=755', options ?? [], size].flat().join(','));
      const disk = { path, source: volume?.mountPoint ?? directory, volume };
      all.push(disk);
      return disk;
    };
    this.imageDisks = directories
      .filter(({ survivesPowerLoss }) => survivesPowerLoss === true)
      .map((directory) => {
        const { source } = create(directory.path, directory);
        chmodSync(source, directory.mode ?? 0o755);
        return { directory, source };
      });
    this.#declaredDisks = declared
      .filter(({ path }) => !this.imageDisks.some(({ directory }) => directory.path === path))
      .map(({ path }) => create(path));
    this.all = all;
    this.#node = node;
  }

  /**
   * Calls `enterRoot`, which changes to the node's root, and then mounts the declared disks. At the first boot, they
   * get the content of the directories that they cover. Call it in the node's new mount namespace.
   * The disks come last because the old root is still reachable. chaos must not write to a path that could lead there
   * through a symbolic link on a disk.
   */
  mountAfter(enterRoot: () => void): void {
    const unrecovered = this.all.find(({ volume }) => volume?.isShutDown === true);
    if (unrecovered !== undefined) throw new Error(`${this.#node}: disk ${unrecovered.path} has not been recovered`);
    using files = new DisposableStack();
    const opened = this.#declaredDisks.map(({ path, source }) => ({ path, fd: files.use(openFile(source, 'r')).fd }));
    enterRoot();
    for (const { path, fd } of opened) this.#mount(path, `/proc/self/fd/${fd}/.`);
    this.#hasContent = true;
  }

  #mount(path: string, source: string): void {
    try {
      makeMountPoint(path);
      if (!this.#hasContent) copyTree(path, source);
      libc.mount(source, path, null, MOUNT_FLAG.BIND, null);
    } catch (error) {
      const message = `cannot set up the disk ${path} of node '${this.#node}': ${errorMessage(error)}`;
      throw new ChaosError('lab-failed', message, { hint: "check the path and size under 'disks' in the lab file" });
    }
  }
}

/** Prepares a node's disks for the next boot, once all its processes have exited. A disk with power loses nothing. */
export async function powerOffDisks({ name, disks }: { name: string; disks: readonly NodeDisk[] }): Promise<void> {
  for (const { path, volume } of disks) {
    try {
      if (volume?.isShutDown === true) await volume.recover();
      else volume?.sync();
    } catch (error) {
      throw new Error(`${name}: disk ${path}: ${errorMessage(error)}`, { cause: error });
    }
  }
}

/** Creates a directory and its parents, without following symbolic links. */
function makeMountPoint(path: string): void {
  if (path === '/') return;
  makeMountPoint(dirname(path));
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined) mkdirSync(path, { mode: 0o755 });
  else if (stats.isSymbolicLink())
    throw new Error(`${path} is a symbolic link to ${readlinkSync(path)}; use the real path`);
  else if (!stats.isDirectory()) throw new Error(`${path} is not a directory`);
}
