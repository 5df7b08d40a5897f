import { posix } from 'node:path';
import { isMap } from '../../../base/collections/is-map.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { canBeDisk, DEFAULT_DISK_BYTES, isAtOrBelow } from '../../../model/service/disks.ts';
import type { DiskSettings } from '../../../model/topology/topology.ts';
import type { LabFile } from '../lab-file.ts';
import { parseByteSize } from './node-settings.ts';

const EXAMPLE = 'disks: [/data, {path: /var/lib/app, size: 256MiB}]';
const DISK_KEYS = ['path', 'size'];
const MAX_DISKS = 16;
/** The range that `formatExt4` supports. */
const SIZE_RANGE = { min: 16 * 2 ** 20, max: 16 * 2 ** 30, text: 'a size from 16MiB to 16GiB' } as const;

/** The directories that a node mounts besides its declared disks. */
export interface OtherMounts {
  readonly imageDisks: readonly string[];
  readonly tmpfs: readonly string[];
}

/** Reads the list at `keyPath`, which is a node's `config.vars.chaos.disks`. */
export function readDisks(file: LabFile, keyPath: YamlPath, mounts: OtherMounts): readonly DiskSettings[] {
  const items = file.itemPathsAt(keyPath);
  if (!Array.isArray(file.valueAt(keyPath) ?? [])) {
    file.reportProblem(keyPath, { message: "'disks' must be a list of directories", expected: EXAMPLE });
  }
  if (items.length > MAX_DISKS) {
    file.reportProblem(keyPath, { message: `the node has ${items.length} disks`, expected: `at most ${MAX_DISKS}` });
    return [];
  }
  const disks: DiskSettings[] = [];
  for (const item of items) {
    const isLongForm = isMap(file.valueAt(item));
    for (const key of file.keysAt(item)) {
      if (!DISK_KEYS.includes(key)) file.reportUnknownKey([...item, key], DISK_KEYS, 'a disk');
    }
    const bytes = isLongForm ? readSize(file, [...item, 'size']) : DEFAULT_DISK_BYTES;
    const pathKey = isLongForm && file.valueAt([...item, 'path']) !== undefined ? [...item, 'path'] : item;
    const text = file.valueAt(pathKey);
    if (typeof text !== 'string' || !text.startsWith('/') || text.split('/').includes('..') || text.includes('\0')) {
      file.reportProblem(pathKey, { message: "a disk needs an absolute path without '..'", expected: EXAMPLE });
      continue;
    }
    const path = posix.resolve(text);
    const message = findConflict(path, disks, mounts);
    if (message === undefined) disks.push({ path, bytes });
    else file.reportProblem(pathKey, { message, expected: 'a separate data directory, such as /var/lib/app' });
  }
  return disks;
}

function readSize(file: LabFile, keyPath: YamlPath): number {
  if (file.valueAt(keyPath) === undefined) return DEFAULT_DISK_BYTES;
  const text = file.textAt(keyPath);
  const bytes = parseByteSize(text ?? '');
  if (bytes !== undefined && bytes >= SIZE_RANGE.min && bytes <= SIZE_RANGE.max) return bytes;
  const message = text === undefined ? "'size' must be a single value" : `'${text}' is not a valid disk size`;
  file.reportProblem(keyPath, { message, expected: SIZE_RANGE.text });
  return DEFAULT_DISK_BYTES;
}

function findConflict(path: string, disks: readonly DiskSettings[], mounts: OtherMounts): string | undefined {
  if (!canBeDisk(path)) {
    return `${path} cannot be a disk, because the node gets a new one at each boot`;
  }
  const overlaps = (other: string): boolean => isAtOrBelow(path, other) || isAtOrBelow(other, path);
  const earlier = disks.find((disk) => overlaps(disk.path))?.path;
  if (earlier !== undefined)
    return earlier === path ? `${path} is listed twice` : `${path} overlaps the disk ${earlier}`;
  const imageDisk = mounts.imageDisks.find((other) => other !== path && overlaps(other));
  if (imageDisk !== undefined) return `${path} overlaps ${imageDisk}, which is already a disk in this image`;
  const tmpfs = mounts.tmpfs.find((other) => isAtOrBelow(posix.resolve('/', other), path));
  return tmpfs === undefined ? undefined : `the disk ${path} would hide the tmpfs ${tmpfs}`;
}
