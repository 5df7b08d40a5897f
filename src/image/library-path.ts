import { closeSync, mkdirSync, openSync, readFileSync, readSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { runInChroot } from './chroot.ts';
import { walkDirectory } from './layer-files.ts';

/** Numbers of elf(5), for 64 bits, the lowest byte first: every processor that we make images for. */
const HEADER = { magic: '\x7fELF\x02\x01', programs: 32, programBytes: 54, programCount: 56 };
const SEGMENT = { load: 1, dynamic: 2 };
const TAG = { end: 0n, strings: 5n, rpath: 15n, runpath: 29n };
const ENTRY_BYTES = 16;

interface ElfSegment {
  readonly type: number;
  readonly offset: number;
  readonly address: number;
  readonly bytes: number;
}

/** ld.so.conf(5) reads every file of that directory. */
const LD_CONFIG_PATH = 'etc/ld.so.conf.d/chaos.conf';

/**
 * Has the programs below `installed` find their libraries the same way on every CPU. `root` is the image that they are run in,
 * where they are too, and may be written to.
 */
export async function moveRunpathsToLdConfig(root: string, installed: string): Promise<void> {
  const files = [...walkDirectory(installed)].filter(
    ([path, stats]) => stats.isFile() && isElf(path),
  );
  const paths = files.map(([path]) => join(root, relative(installed, path)));
  const directories = new Set(paths.flatMap((path) => removeRunpath(path) ?? []));
  if (directories.size === 0) return;
  mkdirSync(join(root, 'etc/ld.so.conf.d'), { recursive: true });
  writeFileSync(join(root, LD_CONFIG_PATH), `${[...directories].sort().join('\n')}\n`);
  await runInChroot(root, ['/sbin/ldconfig']);
}

function isElf(path: string): boolean {
  const start = Buffer.alloc(HEADER.magic.length);
  const fd = openSync(path, 'r');
  try {
    readSync(fd, start, 0, start.length, 0);
  } finally {
    closeSync(fd);
  }
  return start.toString('latin1') === HEADER.magic;
}

/**
 * Takes the directory out of a program or library in which it has its own libraries looked for (RUNPATH), and gives it;
 * undefined where there is none, or one that depends on where the file is ($ORIGIN).
 *
 * In such a directory the loader looks for libraries for each level of the CPU first (glibc-hwcaps/x86-64-v4, -v3, -v2):
 * so many system calls more on a newer CPU, which take lab time. What ld.so.conf(5) names is found in its cache, on every
 * CPU alike.
 */
export function removeRunpath(path: string): string | undefined {
  const file = readFileSync(path);
  const found = findRunpath(file);
  if (found === undefined) return undefined;
  // the entries behind it move up; the last one, which ends the table, is there twice then
  file.copy(file, found.entry, found.entry + ENTRY_BYTES, found.end);
  writeFileSync(path, file);
  return found.directory;
}

function findRunpath(
  file: Buffer,
): { readonly directory: string; readonly entry: number; readonly end: number } | undefined {
  if (file.toString('latin1', 0, HEADER.magic.length) !== HEADER.magic) return undefined;
  const segments = readSegments(file);
  const dynamic = segments.find(({ type }) => type === SEGMENT.dynamic);
  if (dynamic === undefined) return undefined;
  const entries = new Map<bigint, number>();
  let end = dynamic.offset;
  for (; end < dynamic.offset + dynamic.bytes; end += ENTRY_BYTES) {
    const tag = file.readBigUInt64LE(end);
    if (tag === TAG.end) break;
    if (!entries.has(tag)) entries.set(tag, end);
  }
  const entry = entries.get(TAG.runpath) ?? entries.get(TAG.rpath);
  const strings = entries.get(TAG.strings);
  if (entry === undefined || strings === undefined) return undefined;
  const readValue = (position: number): number => Number(file.readBigUInt64LE(position + 8));
  const table = readValue(strings);
  const segment = segments.find(
    ({ type, address, bytes }) =>
      type === SEGMENT.load && address <= table && table < address + bytes,
  );
  if (segment === undefined) return undefined;
  const start = table - segment.address + segment.offset + readValue(entry);
  const directory = file.toString('utf8', start, file.indexOf(0, start));
  if (!/^\/[^:$]*$/.test(directory)) return undefined;
  return { directory, entry, end: end + ENTRY_BYTES };
}

function readSegments(file: Buffer): readonly ElfSegment[] {
  const start = Number(file.readBigUInt64LE(HEADER.programs));
  const bytes = file.readUInt16LE(HEADER.programBytes);
  return Array.from({ length: file.readUInt16LE(HEADER.programCount) }, (_, index) => {
    const position = start + index * bytes;
    return {
      type: file.readUInt32LE(position),
      offset: Number(file.readBigUInt64LE(position + 8)),
      address: Number(file.readBigUInt64LE(position + 16)),
      bytes: Number(file.readBigUInt64LE(position + 32)),
    };
  });
}
