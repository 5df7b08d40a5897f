import { mkdirSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ChaosError, errorMessage } from '../../../base/errors/chaos-error.ts';
import type { ImageConfig } from '../../../model/topology/image-manifest.ts';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';
import { copyTree } from '../../../base/linux/fs/copy-tree.ts';
import { resolveProcessOwner } from '../../../base/linux/process/spawn.ts';
import { libc } from '../../../base/linux/syscall/libc.ts';
import { MNT_DETACH, MOUNT_FLAG, remountReadOnly } from '../../../base/linux/syscall/mount.ts';
import { canBeDisk, isAtOrBelow } from '../../../model/service/disks.ts';
import {
  findContainerMount,
  type ContainerFile,
  type TmpfsMount,
  type VolumeMount,
} from '../../../model/topology/container/container-mounts.ts';
import type { NodeDisk } from '../lab.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { setOwner, type ContainerVolume } from './container-volume.ts';
import { mountLayers } from './mount-layers.ts';
import { makeDevices, parseTmpfsOptions, pivotRoot } from './node-root.ts';

type StoredMount = VolumeMount & { readonly storage: ContainerVolume };
type Mount = StoredMount | TmpfsMount;

/** Each of these files is a mount, so that a container cannot replace it and chaos can always write it. */
const NETWORK_FILES = ['/etc/hostname', '/etc/hosts', '/etc/resolv.conf'];

/**
 * The files of an application container. Its root is an overlay that stays mounted in the engine's mount namespace.
 * Each start mounts the volumes on that root, in a new mount namespace.
 */
export class ContainerStorage {
  readonly name: string;
  /** The container's root, without its mounts. Use it only through `ConfinedPath`. */
  readonly root: string;
  readonly #directory: string;
  readonly #layers: readonly string[];
  readonly #layer: ContainerVolume;
  readonly #isRootReadOnly: boolean;
  /** In the order of mounting. The targets have no symbolic links, as of the latest start. */
  #resolved: readonly Mount[];
  readonly #mounts: readonly Mount[];

  constructor(
    node: TopologyNode,
    directory: string,
    { layers, config }: { readonly layers: readonly string[]; readonly config: ImageConfig },
    layer: ContainerVolume,
    mounts: readonly Mount[],
  ) {
    this.name = node.name;
    this.root = `${directory}/root`;
    this.#directory = directory;
    this.#layers = layers;
    this.#layer = layer;
    this.#isRootReadOnly = node.mounts?.isRootReadOnly === true;
    for (const path of [this.root, `${layer.root}/upper`, `${layer.root}/work`]) mkdirSync(path, 0o755);
    mountLayers(layers, this.root, layer.root);
    this.#addRuntimeFiles();
    this.#mounts = mounts
      .map((mount) => (mount.type === 'tmpfs' ? this.#withImageMode(mount) : mount))
      .sort((a, b) => countComponents(a.target) - countComponents(b.target));
    this.#resolved = this.#mounts.map((mount) => ({ ...mount, target: this.#at(mount.target).resolve().path }));
    for (const mount of this.#resolved) if (mount.type === 'volume' && mount.copiesImage) this.#copyImageTo(mount);
    for (const file of node.mounts?.files ?? []) this.#write(file, node.settings?.user ?? config.user);
  }

  #at(path: string): ConfinedPath {
    return new ConfinedPath(this.root, path);
  }

  /** Docker replaces these paths in every image. */
  #addRuntimeFiles(): void {
    const replace = (path: string, create: (entry: string) => void): void => {
      const { parent } = this.#at(path);
      parent.makeDirectory(0o755);
      const entry = join(this.root, parent.resolve().path, basename(path));
      rmSync(entry, { recursive: true, force: true });
      create(entry);
    };
    for (const path of ['/dev', '/proc', '/sys']) replace(path, (entry) => mkdirSync(entry, 0o755));
    for (const path of [...NETWORK_FILES, '/.dockerenv']) replace(path, (entry) => writeFileSync(entry, ''));
    replace('/etc/mtab', (entry) => symlinkSync('/proc/mounts', entry));
  }

  /** As in runc, a tmpfs gets the mode of the directory that it covers. */
  #withImageMode(mount: TmpfsMount): TmpfsMount {
    const mode = (this.#at(mount.target).stat()?.mode ?? 0o1777) & 0o7777;
    return { ...mount, options: `mode=${mode.toString(8)},${mount.options}` };
  }

  #copyImageTo({ target, storage, subpath }: StoredMount): void {
    const [from, to] = [this.#at(target), storage.at(subpath)];
    if (from.stat()?.isDirectory() !== true || to.stat()?.isDirectory() !== true) return;
    const directory = join(storage.root, to.resolve().path);
    if (readdirSync(directory).length === 0) copyTree(join(this.root, target), directory);
  }

  #write({ path, text, mode, owner }: ContainerFile, user = ''): void {
    const file = this.locate(path) ?? this.#at(path);
    file.parent.makeDirectory(0o755);
    file.write(text);
    const ids = owner !== undefined && user !== '' ? resolveProcessOwner(this.root, user) : owner;
    setOwner(join(file.root, file.resolve().path), ids ?? { uid: 0, gid: 0 }, mode);
  }

  /** Returns a writable path to a file, also while the container is stopped. Returns undefined for a file on a tmpfs. */
  locate(path: string): ConfinedPath | undefined {
    // A mount hides the symbolic links that the image has below its target.
    const real = findContainerMount(this.#resolved, path) ? path : this.#at(path).resolve().path;
    const mount = findContainerMount(this.#resolved, real);
    if (mount?.type === 'volume') return mount.storage.at(join(mount.subpath ?? '', real.slice(mount.target.length)));
    if (mount !== undefined || !(canBeDisk(real) || real === '/' || real === '/run')) return undefined;
    return NETWORK_FILES.includes(real) ? this.#getNetworkFile(real) : this.#at(real);
  }

  #getNetworkFile(path: string): ConfinedPath {
    return new ConfinedPath(this.#directory, `/${basename(path)}`);
  }

  /** The writable layer and the volumes that survive a stop. */
  get disks(): readonly NodeDisk[] {
    const toDisk = (path: string, storage: ContainerVolume): NodeDisk => ({
      path,
      source: storage.root,
      volume: storage.ext4,
      storage,
    });
    const volumes = this.#resolved.flatMap((mount) =>
      mount.type === 'tmpfs' || mount.tmpfsOptions !== undefined || mount.isReadOnly
        ? []
        : { ...toDisk(mount.target, mount.storage), subpath: mount.subpath ?? '' },
    );
    return [{ ...toDisk('/', this.#layer), source: this.root }, ...volumes];
  }

  /**
   * Mounts everything, and changes to the container's root. Call it in the container's new mount namespace.
   * @param texts the content of the `NETWORK_FILES`
   */
  enterRoot(texts: Readonly<Record<string, string | undefined>>, workingDirectory: string): void {
    libc.mount('', '/', null, MOUNT_FLAG.REC | MOUNT_FLAG.PRIVATE, null);
    makeDevices(`${this.root}/dev`);
    const unchanged = this.#volumes.filter(({ storage }) => !storage.hasChanged);
    const resolved: Mount[] = [];
    for (const mount of this.#mounts) {
      try {
        resolved.push({ ...mount, target: this.#mount(mount) });
      } catch (cause) {
        const message = `cannot mount ${mount.target} in node '${this.name}': ${errorMessage(cause)}`;
        throw new ChaosError('lab-failed', message, { cause });
      }
    }
    this.#resolved = resolved;
    for (const path of NETWORK_FILES.filter((each) => !resolved.some(({ target }) => target === each))) {
      const file = this.#getNetworkFile(path);
      file.write(texts[path] ?? '');
      bind(file, this.#at(path));
      if (this.#isRootReadOnly) this.#at(path).use(remountReadOnly);
    }
    this.#at(workingDirectory).makeDirectory(0o755);
    // New mount points are not data that a power failure should lose.
    for (const { storage } of unchanged) storage.markUnchanged();
    if (this.#isRootReadOnly) remountReadOnly(this.root);
    pivotRoot(this.root);
    for (const { storage } of this.#volumes) storage.users.add(this.name);
  }

  /** Returns the target without symbolic links. */
  #mount(mount: Mount): string {
    const target = this.#at(mount.target).resolve();
    if (['/', '/dev'].includes(target.path) || ['/proc', '/sys'].some((each) => isAtOrBelow(target.path, each))) {
      throw new Error(`it leads to ${target.path}`);
    }
    if (mount.type === 'tmpfs') {
      const { flags, data } = parseTmpfsOptions(mount.options);
      target.makeDirectory(0o755);
      target.use((pinned) => libc.mount('tmpfs', pinned, 'tmpfs', flags, data.join(',')));
      return target.path;
    }
    const source = mount.storage.at(mount.subpath);
    if (mount.storage.ext4?.isShutDown === true) throw new Error('the volume has lost power');
    if (!source.exists()) throw new Error(`the volume has no ${source.path}`);
    bind(source, target);
    if (mount.isReadOnly) target.use(remountReadOnly);
    return target.path;
  }

  get #volumes(): readonly StoredMount[] {
    return this.#mounts.filter((mount) => mount.type === 'volume');
  }

  /** Docker also syncs when a container stops, because it unmounts the overlay. */
  sync(): void {
    this.#layer.ext4?.sync();
    for (const { storage, isReadOnly } of this.#volumes) if (!isReadOnly) storage.sync();
  }

  /** Prepares the files for the next start, once all processes have exited. After a power failure, it replays the journals. */
  async stop(): Promise<void> {
    for (const { storage, tmpfsOptions } of this.#volumes) {
      if (!storage.users.delete(this.name) || storage.users.size > 0 || tmpfsOptions === undefined) continue;
      for (const name of readdirSync(storage.root)) rmSync(join(storage.root, name), { recursive: true });
    }
    if (this.#layer.ext4?.isShutDown === true) {
      libc.umount2(this.root, MNT_DETACH);
      await this.#layer.recover();
      mountLayers(this.#layers, this.root, this.#layer.root);
    }
    for (const { storage } of this.#volumes) await storage.recover();
    this.sync();
  }
}

function bind(source: ConfinedPath, target: ConfinedPath): void {
  const isDirectory = source.stat()?.isDirectory() === true;
  if (!target.exists()) {
    (isDirectory ? target : target.parent).makeDirectory(0o755);
    if (!isDirectory) target.write('');
  }
  if (target.stat()?.isDirectory() !== isDirectory) {
    throw new Error(isDirectory ? 'a directory cannot cover a file' : 'a file cannot cover a directory');
  }
  source.use((from) => target.use((to) => libc.mount(from, to, null, MOUNT_FLAG.BIND, null)));
}

export function countComponents(path = ''): number {
  return path.split('/').filter(Boolean).length;
}
