import { existsSync, lstatSync, readdirSync, readFileSync, type Stats } from 'node:fs';
import { join, relative } from 'node:path';
import { getXattr } from '../linux/fs/extended-attributes.ts';

/**
 * A layer on the disk is plain: whoever has made the store owns all of it, everybody may read it, and nobody else may change
 * it or becomes anybody by running a program of it. What its files are in the image, where that is something else, is in this
 * file of its root directory.
 */
export const ATTRIBUTES_FILE = '.chaos-attributes.json';

/** What a file of an image is, beside its contents. */
export interface FileAttributes {
  /** st_mode of inode(7): the type too */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** the extended attribute security.capability, in hex */
  readonly capability?: string;
  /** st_rdev of a device */
  readonly device?: number;
}

export interface LayerFile {
  readonly path: string;
  /** in the layer; '' is its root directory */
  readonly name: string;
  /** on the disk */
  readonly stats: Stats;
  /** in the image */
  readonly attributes: FileAttributes;
}

/** Types of files in st_mode. */
const FILE_TYPES = { link: 0o120000, file: 0o100000, directory: 0o040000 } as const;
export const TYPE_MASK = 0o170000;

/** 'special': devices, whiteouts, sockets, pipes */
export type FileType = keyof typeof FILE_TYPES | 'special';

export function getFileType({ mode }: { readonly mode: number }): FileType {
  const types = Object.keys(FILE_TYPES) as (keyof typeof FILE_TYPES)[];
  return types.find((type) => FILE_TYPES[type] === (mode & TYPE_MASK)) ?? 'special';
}

/** What says in an overlay that something of a layer below is gone (Documentation/filesystems/overlayfs.rst). */
export function isWhiteout(stats: Stats): boolean {
  return stats.isCharacterDevice() && stats.rdev === 0;
}

/** Every path below, and the directory itself first; a directory comes before what is in it. */
export function* walkDirectory(
  directory: string,
): Generator<readonly [path: string, stats: Stats]> {
  yield [directory, lstatSync(directory)];
  for (const name of readdirSync(directory).sort()) {
    const path = join(directory, name);
    const stats = lstatSync(path);
    if (stats.isDirectory()) yield* walkDirectory(path);
    else yield [path, stats];
  }
}

/** Every file of a layer, plain or not, in the same order. */
export function* listLayerFiles(root: string): Generator<LayerFile> {
  const listed = readAttributes(root);
  const attributesPath = join(root, ATTRIBUTES_FILE);
  for (const [path, stats] of walkDirectory(root)) {
    if (path === attributesPath) continue;
    const name = relative(root, path);
    const attributes =
      listed === undefined
        ? attributesOnDisk(path, stats)
        : (listed.get(name) ?? { mode: stats.mode, uid: 0, gid: 0 });
    const type = getFileType(attributes);
    if (type !== getFileType(stats) && !(type === 'special' && stats.isFile())) {
      throw new Error(
        `${ATTRIBUTES_FILE}: ${JSON.stringify(name)} has a different file type on disk`,
      );
    }
    yield { path, name, stats, attributes };
  }
}

function attributesOnDisk(path: string, stats: Stats): FileAttributes {
  const { mode, uid, gid } = stats;
  const capability = stats.isFile() ? getXattr(path, 'security.capability') : undefined;
  const isDevice = stats.isCharacterDevice() || stats.isBlockDevice();
  return {
    ...{ mode, uid, gid },
    ...(capability !== undefined && { capability: capability.toString('hex') }),
    ...(isDevice && !isWhiteout(stats) && { device: stats.rdev }),
  };
}

/** By name; undefined for a layer that is not plain: its files are what they are on the disk. */
export function readAttributes(root: string): ReadonlyMap<string, FileAttributes> | undefined {
  const path = join(root, ATTRIBUTES_FILE);
  if (!existsSync(path)) return undefined;
  return parseAttributes(readFileSync(path, 'utf8'));
}

/** One line a file; the mode is octal. */
export function formatAttributes(listed: ReadonlyMap<string, FileAttributes>): string {
  const lines = [...listed].map(([name, { mode, ...others }]) => {
    return `${JSON.stringify(name)}: ${JSON.stringify({ mode: mode.toString(8), ...others })}`;
  });
  return lines.length === 0 ? '{}\n' : `{\n${lines.join(',\n')}\n}\n`;
}

/** @throws Error for what `attributesText` does not write: an archive may bring anything, and names become paths */
export function parseAttributes(text: string): ReadonlyMap<string, FileAttributes> {
  const entries = Object.entries((JSON.parse(text) ?? {}) as Readonly<Record<string, unknown>>);
  return new Map(
    entries.map(([name, value]) => {
      const { mode, ...others } = (value ?? {}) as Readonly<Record<string, unknown>>;
      if (!isPathInside(name) || !isMode(mode) || !Object.entries(others).every(isValidAttribute)) {
        throw new Error(`${ATTRIBUTES_FILE}: invalid entry ${JSON.stringify(name)}`);
      }
      return [name, { ...others, mode: Number.parseInt(mode, 8) } as FileAttributes];
    }),
  );
}

function isPathInside(name: string): boolean {
  return name === '' || !name.split('/').some((part) => ['', '.', '..'].includes(part));
}

function isMode(value: unknown): value is string {
  return typeof value === 'string' && /^[0-7]{5,6}$/.test(value);
}

function isValidAttribute([key, value]: readonly [string, unknown]): boolean {
  if (key === 'capability') return typeof value === 'string' && /^(?:[\da-f]{2})+$/.test(value);
  const isNumber = Number.isInteger(value) && Number(value) >= 0 && Number(value) < 2 ** 32;
  return ['uid', 'gid', 'device'].includes(key) && isNumber;
}
