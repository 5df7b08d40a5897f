import {
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compareText, unique } from '../../../base/collections/lists.ts';
import { readOrDefault } from '../../../base/linux/fs/read-or-default.ts';
import { libc, SystemCallError } from '../../../base/linux/syscall/libc.ts';
import { MOUNT_FLAG } from '../../../base/linux/syscall/mount.ts';
import type { TmpfsDirectory } from '../../../model/service/service.ts';
import { coverWithTmpfs } from '../cover-mounts.ts';
import { setDirectoryOwner, lookUpId } from '../owned-directory.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { mountLayers } from './mount-layers.ts';
import { removeMissingNssModules } from './name-service-switch.ts';
import type { ImageDisk } from './node-disks.ts';
import { ConfinedPath } from '../../../base/linux/fs/confined-path.ts';

/** The directory in which a node's root is assembled. All nodes use it, each in its own mount namespace. */
const STAGING_DIRECTORY = '/run/node';

let hasStagingDirectory = false;

/**
 * Mounts a private /run. The engine calls this once, before it creates any node.
 * @param neededPaths paths that stay visible, like chaos itself. Some CI runners work below /run.
 */
export function prepareStagingDirectory(neededPaths: readonly string[]): void {
  hasStagingDirectory = true;
  const paths = [fileURLToPath(import.meta.url), ...neededPaths].flatMap((path) => [path, realpathSync(path)]);
  coverWithTmpfs('/run', unique(paths.flatMap((path) => /^\/run\/[^/]+/.exec(path) ?? [])));
  mkdirSync(STAGING_DIRECTORY);
}

/** The character devices of a container, with major and minor numbers (Documentation/admin-guide/devices.txt). */
const DEVICES: readonly (readonly [name: string, major: number, minor: number])[] = [
  ['null', 1, 3],
  ['zero', 1, 5],
  ['full', 1, 7],
  ['random', 1, 8],
  ['urandom', 1, 9],
  ['tty', 5, 0],
  ['net/tun', 10, 200],
  ['ppp', 108, 0],
];

const DEVICE_LINKS = {
  fd: '/proc/self/fd',
  stdin: '/proc/self/fd/0',
  stdout: '/proc/self/fd/1',
  stderr: '/proc/self/fd/2',
  ptmx: 'pts/ptmx',
} as const;

/** The in-memory directories of every node, as in a container. */
const DEFAULT_TMPFS: readonly TmpfsDirectory[] = [
  { path: '/dev/shm', mode: 0o1777 },
  { path: '/run', mode: 0o755 },
  { path: '/tmp', mode: 0o1777 },
];

/**
 * Replaces the root with an overlay of the image's layers (topmost first) and a writable tmpfs. Call it in the node's
 * new mount namespace. Once init has started (init-program.ts), no host files are visible. Returns a descriptor for the
 * root of the tmpfs, which is the only remaining way to reach it.
 * @param isForeign whether the image is a third-party image. No default tmpfs then hides its files, such as /run/nginx.
 */
export function mountNodeRoot(
  layers: readonly string[],
  directories: readonly TmpfsDirectory[],
  hostname: string,
  disks: readonly ImageDisk[],
  isForeign: boolean,
): number {
  libc.mount('', '/', null, MOUNT_FLAG.REC | MOUNT_FLAG.PRIVATE, null);
  // With a container driver, the engine's /run holds Docker's socket. The setup node then mounts /run only for itself.
  if (!hasStagingDirectory) prepareStagingDirectory(layers);
  libc.mount('node', STAGING_DIRECTORY, 'tmpfs', 0, 'mode=755');
  const root = `${STAGING_DIRECTORY}/root`;
  const tmpfsRootFd = openSync(STAGING_DIRECTORY, 'r');
  for (const name of ['root', 'upper', 'work']) mkdirSync(`${STAGING_DIRECTORY}/${name}`);
  mountLayers(layers, root, STAGING_DIRECTORY);
  makeDevices(`${root}/dev`);
  for (const { directory, source } of disks) {
    const mountPoint = new ConfinedPath(root, directory.path);
    mountPoint.makeDirectory();
    mountPoint.use((target) => libc.mount(source, target, null, MOUNT_FLAG.BIND, null));
  }
  pivotRoot(root);
  for (const { directory } of disks) setDirectoryOwner(directory);
  const inMemory = directories.filter(({ survivesPowerLoss }) => survivesPowerLoss !== true);
  const defaults = DEFAULT_TMPFS.filter(({ path }) => !isForeign || !hasContent(path));
  const all = new Map([...defaults, ...inMemory].map((directory) => [directory.path, directory]));
  for (const directory of [...all.values()].sort((a, b) => compareText(a.path, b.path))) mountTmpfs(directory);
  // The engine's /proc is still mounted, so a link in the image could lead out of the node.
  new ConfinedPath('/', '/etc/hostname').write(`${hostname}\n`);
  new ConfinedPath('/', '/etc/hosts').write(`127.0.0.1 localhost ${hostname}\n::1 localhost\n`);
  if (!isForeign) removeMissingNssModules();
  return tmpfsRootFd;
}

/** Adds /proc and /sys to a node's assembled root, and changes to it. */
export function pivotRoot(root: string): void {
  // Init mounts the node's /proc over this one. A user namespace can mount proc only if one is already visible
  // (mount_namespaces(7)).
  libc.mount('/proc', `${root}/proc`, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
  libc.mount('/sys', `${root}/sys`, null, MOUNT_FLAG.BIND | MOUNT_FLAG.REC, null);
  libc.chdir(root);
  // This stacks the old root on top of the new one. Unmounting it takes milliseconds, so that is left to init.
  libc.pivot_root('.', '.');
  libc.chdir('/');
  // A new sysfs shows the node's interfaces instead of the engine's.
  libc.mount('sysfs', '/sys', 'sysfs', 0, null);
}

function hasContent(directory: string): boolean {
  return readOrDefault([], () => new ConfinedPath('/', directory).use((pinned) => readdirSync(pinned))).length > 0;
}

/** Makes BusyBox the `sh` of a Debian-based node. Call it inside the node. */
export function useBusyboxShell(): void {
  if (!existsSync('/usr/bin/busybox')) return;
  symlinkSync('busybox', '/usr/bin/sh.new');
  renameSync('/usr/bin/sh.new', '/usr/bin/sh');
}

export function makeDevices(dev: string): void {
  libc.mount('dev', dev, 'tmpfs', MOUNT_FLAG.NOSUID, 'mode=755');
  mkdirSync(`${dev}/net`);
  const umask = process.umask(0);
  for (const [name, major, minor] of DEVICES) {
    // Not every kernel has tun and ppp.
    if (existsSync(`/dev/${name}`)) makeDevice(`${dev}/${name}`, `/dev/${name}`, major * 256 + minor);
  }
  process.umask(umask);
  for (const [name, target] of Object.entries(DEVICE_LINKS)) symlinkSync(target, `${dev}/${name}`);
  mkdirSync(`${dev}/pts`);
  libc.mount('devpts', `${dev}/pts`, 'devpts', MOUNT_FLAG.NOEXEC, 'newinstance,ptmxmode=0666,mode=0620');
  // Not every kernel has POSIX message queues.
  if (!existsSync('/proc/sys/fs/mqueue')) return;
  mkdirSync(`${dev}/mqueue`);
  libc.mount('mqueue', `${dev}/mqueue`, 'mqueue', MOUNT_FLAG.NOEXEC, null);
}

function makeDevice(path: string, hostPath: string, deviceNumber: number): void {
  try {
    libc.mknod(path, CHARACTER_DEVICE, deviceNumber);
  } catch (error) {
    // A user namespace cannot create devices, but it can bind existing ones.
    if (!(error instanceof SystemCallError) || error.code !== 'EPERM') throw error;
    writeFileSync(path, '');
    libc.mount(hostPath, path, null, MOUNT_FLAG.BIND, null);
  }
}

/** S_IFCHR (inode(7)) with mode 0666. */
const CHARACTER_DEVICE = 0o20666;

/** Returns the in-memory directories that the lab file defines. */
export function getConfiguredTmpfsDirectories({ settings }: TopologyNode): readonly TmpfsDirectory[] {
  const mounts = Object.entries(settings?.tmpfs ?? {}).map(([path, options]): TmpfsDirectory => {
    // Keep the mode of a default directory. For example, /tmp must be world-writable.
    const mode = DEFAULT_TMPFS.find((each) => each.path === path)?.mode;
    return { path, options, ...(mode !== undefined && { mode }) };
  });
  const bytes = settings?.shmBytes;
  if (bytes === undefined) return mounts;
  return [...mounts, { path: '/dev/shm', mode: 0o1777, options: `size=${bytes}` }];
}

/** Maps mount(8) options to mount(2) flags. A negative value clears the flag. */
const MOUNT_FLAG_BY_OPTION: Readonly<Record<string, number>> = {
  ro: MOUNT_FLAG.RDONLY,
  nosuid: MOUNT_FLAG.NOSUID,
  nodev: MOUNT_FLAG.NODEV,
  noexec: MOUNT_FLAG.NOEXEC,
  noatime: MOUNT_FLAG.NOATIME,
  rw: -MOUNT_FLAG.RDONLY,
  suid: -MOUNT_FLAG.NOSUID,
  dev: -MOUNT_FLAG.NODEV,
  exec: -MOUNT_FLAG.NOEXEC,
  relatime: 0,
  defaults: 0,
};

/** Splits mount(8) options into the flags of mount(2) and the options of tmpfs(5). */
export function parseTmpfsOptions(options: string): { readonly flags: number; readonly data: readonly string[] } {
  const words = options.split(',').filter((word) => word !== '');
  const flags = words
    .map((word) => MOUNT_FLAG_BY_OPTION[word] ?? 0)
    .reduce((all, flag) => (flag < 0 ? all & ~-flag : all | flag), 0);
  return { flags, data: words.filter((word) => MOUNT_FLAG_BY_OPTION[word] === undefined) };
}

function mountTmpfs(directory: TmpfsDirectory): void {
  const { flags, data } = parseTmpfsOptions(directory.options ?? '');
  const options = [`mode=${(directory.mode ?? 0o755).toString(8)}`, ...data];
  if (directory.user !== undefined) options.push(`uid=${lookUpId('/etc/passwd', directory.user)}`);
  if (directory.group !== undefined) options.push(`gid=${lookUpId('/etc/group', directory.group)}`);
  new ConfinedPath('/', directory.path).makeDirectory();
  libc.mount('node', directory.path, 'tmpfs', flags, options.join(','));
}
