import { existsSync, lstatSync, readdirSync, readFileSync, type Stats } from 'node:fs';
import { join, relative } from 'node:path';
import { z } from 'zod';
import { isMap } from '../../../base/collections/is-map.ts';
import { tryParseJson } from '../../../base/collections/try-parse-json.ts';
import { isPlainRelativePath } from '../../../base/text/relative-path.ts';
import { getXattr } from '../../../base/linux/fs/extended-attributes.ts';

/**
 * Layers are stored in a "plain" format: all files belong to the store's owner, are readable by all users, are writable
 * by no other user, and are not setuid or setgid. This file, in the layer's root, lists the real attributes of the
 * files whose attributes on disk differ.
 */
export const ATTRIBUTES_FILE = '.chaos-attributes.json';

/** The attributes of a file in an image. */
export interface FileAttributes {
  /** The `st_mode` of inode(7), including the type. */
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  /** The extended attribute security.capability, in hex. */
  readonly capability?: string;
  /** The `st_rdev` of a device. */
  readonly device?: number;
}

export interface LayerFile {
  readonly path: string;
  /** The path in the layer. Its root is ''. */
  readonly relativePath: string;
  /** The attributes on disk. */
  readonly stats: Stats;
  /** The attributes in the image. */
  readonly attributes: FileAttributes;
}

/** The file type bits of `st_mode`. */
const FILE_TYPES = { link: 0o120000, file: 0o100000, directory: 0o040000 } as const;
export const FILE_TYPE_MASK = 0o170000;

/** 'special' covers devices, whiteouts, sockets and pipes. */
export type FileType = keyof typeof FILE_TYPES | 'special';

export function getFileType({ mode }: { readonly mode: number }): FileType {
  const types = Object.keys(FILE_TYPES) as (keyof typeof FILE_TYPES)[];
  return types.find((type) => FILE_TYPES[type] === (mode & FILE_TYPE_MASK)) ?? 'special';
}

/** A whiteout marks a file of a lower layer as deleted (Documentation/filesystems/overlayfs.rst). */
export function isWhiteout(stats: Stats): boolean {
  return stats.isCharacterDevice() && stats.rdev === 0;
}

/** Yields a directory and all paths below it. Each directory comes before its contents. */
export function* walkDirectory(directory: string): Generator<readonly [path: string, stats: Stats]> {
  yield [directory, lstatSync(directory)];
  for (const name of readdirSync(directory).sort()) {
    const path = join(directory, name);
    const stats = lstatSync(path);
    if (stats.isDirectory()) yield* walkDirectory(path);
    else yield [path, stats];
  }
}

/** Yields every file of a layer, in the same order whether the layer is plain or not. */
export function* listLayerFiles(root: string): Generator<LayerFile> {
  const attributesByPath = readAttributes(root);
  const attributesPath = join(root, ATTRIBUTES_FILE);
  for (const [path, stats] of walkDirectory(root)) {
    if (path === attributesPath) continue;
    const name = relative(root, path);
    const attributes =
      attributesByPath === undefined
        ? attributesOnDisk(path, stats)
        : (attributesByPath.get(name) ?? { mode: stats.mode, uid: 0, gid: 0 });
    const type = getFileType(attributes);
    if (type !== getFileType(stats) && !(type === 'special' && stats.isFile())) {
      throw new Error(`${ATTRIBUTES_FILE}: ${JSON.stringify(name)} has a different file type on disk`);
    }
    yield { path, relativePath: name, stats, attributes };
  }
}

function attributesOnDisk(path: string, stats: Stats): FileAttributes {
  const { mode, uid, gid } = stats;
  const capability = stats.isFile() ? getXattr(path, 'security.capability') : undefined;
  const isDevice = stats.isCharacterDevice() || stats.isBlockDevice();
  return {
    mode,
    uid,
    gid,
    ...(capability !== undefined && { capability: capability.toString('hex') }),
    ...(isDevice && !isWhiteout(stats) && { device: stats.rdev }),
  };
}

/**
 * Reads a layer's attributes file. Returns undefined if the layer has none, in which case the attributes on disk are
 * the real ones.
 */
export function readAttributes(root: string): ReadonlyMap<string, FileAttributes> | undefined {
  const path = join(root, ATTRIBUTES_FILE);
  if (!existsSync(path)) return undefined;
  return parseAttributes(readFileSync(path, 'utf8'));
}

/** Writes one line per file, with the mode in octal. */
export function formatAttributes(attributesByPath: ReadonlyMap<string, FileAttributes>): string {
  const lines = [...attributesByPath].map(([name, { mode, ...others }]) => {
    return `${JSON.stringify(name)}: ${JSON.stringify({ mode: mode.toString(8), ...others })}`;
  });
  return lines.length === 0 ? '{}\n' : `{\n${lines.join(',\n')}\n}\n`;
}

const attributesSchema = z.strictObject({
  mode: z.string().regex(/^[0-7]{5,6}$/, 'expected 5 or 6 octal digits'),
  uid: z.uint32(),
  gid: z.uint32(),
  capability: z
    .string()
    .regex(/^(?:[\da-f]{2})+$/, 'expected bytes in hex')
    .exactOptional(),
  device: z.uint32().exactOptional(),
});

/**
 * Validates strictly, because the text may come from an untrusted archive and the names become paths.
 * @throws Error for an invalid entry
 */
export function parseAttributes(text: string): ReadonlyMap<string, FileAttributes> {
  const entries = tryParseJson(text);
  if (!isMap(entries)) throw new Error(`${ATTRIBUTES_FILE} is not a JSON object`);
  // z.record would drop a file named __proto__.
  return new Map(Object.entries(entries).map(([name, value]) => [name, parseEntry(name, value)]));
}

function parseEntry(name: string, value: unknown): FileAttributes {
  if (name !== '' && !isPlainRelativePath(name)) throw invalidEntryError(name, 'expected a path inside the layer');
  const result = attributesSchema.safeParse(value);
  if (result.success) return { ...result.data, mode: Number.parseInt(result.data.mode, 8) };
  const problems = result.error.issues.map(({ path, message }) => [...path.map(String), message].join(': '));
  throw invalidEntryError(name, problems.join('; '));
}

function invalidEntryError(name: string, reason: string): Error {
  return new Error(`${ATTRIBUTES_FILE}: invalid entry ${JSON.stringify(name)}: ${reason}`);
}
