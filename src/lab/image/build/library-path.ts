import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { readFileStart } from '../../../base/linux/fs/read-file-start.ts';
import { runInChroot } from './chroot.ts';
import { walkDirectory } from '../layers/layer-files.ts';

/** The elf(5) constants for 64-bit little-endian, which covers all supported CPUs. */
const ELF_MAGIC = '\x7fELF\x02\x01';
/** The offsets of e_phoff, e_phentsize and e_phnum, which locate the table of segments. */
const ELF_HEADER = { segmentTable: 32, segmentEntryBytes: 54, segmentCount: 56 };
const SEGMENT_TYPE = { load: 1, dynamic: 2 };
const DYNAMIC_TAG = { end: 0n, strings: 5n, rpath: 15n, runpath: 29n };
const DYNAMIC_ENTRY_BYTES = 16;

interface ElfSegment {
  readonly type: number;
  readonly offset: number;
  readonly address: number;
  readonly bytes: number;
}

/** ld.so.conf(5) includes every file in this directory. */
const LD_CONFIG_PATH = 'etc/ld.so.conf.d/chaos.conf';

/**
 * Removes the RUNPATH from the ELF files in `newFilesDirectory`, and adds those directories to ld.so.conf instead.
 * Library lookup then works the same on every CPU (see `removeRunpath`). `root` is the writable root file system that
 * contains the files.
 */
export async function moveRunpathsToLdConfig(root: string, newFilesDirectory: string): Promise<void> {
  const files = [...walkDirectory(newFilesDirectory)].filter(([path, stats]) => stats.isFile() && isElf(path));
  const paths = files.map(([path]) => join(root, relative(newFilesDirectory, path)));
  const directories = new Set(paths.flatMap((path) => removeRunpath(path) ?? []));
  if (directories.size === 0) return;
  mkdirSync(join(root, 'etc/ld.so.conf.d'), { recursive: true });
  writeFileSync(join(root, LD_CONFIG_PATH), `${[...directories].sort().join('\n')}\n`);
  await runInChroot(root, ['/sbin/ldconfig']);
}

function isElf(path: string): boolean {
  return readFileStart(path, ELF_MAGIC.length).toString('latin1') === ELF_MAGIC;
}

/**
 * Removes the RUNPATH from a program or library and returns it. Returns undefined if there is none, or if it depends on
 * the file's location ($ORIGIN).
 *
 * In a RUNPATH directory, the loader first searches one subdirectory per CPU level (glibc-hwcaps/x86-64-v4, -v3, -v2).
 * A newer CPU therefore makes more system calls, which take lab time. Directories in ld.so.conf(5) are resolved through
 * the cache, equally on all CPUs.
 */
export function removeRunpath(path: string): string | undefined {
  const file = readFileSync(path);
  const found = findRunpath(file);
  if (found === undefined) return undefined;
  // Move the following entries up. The terminating entry then appears twice.
  file.copy(file, found.entry, found.entry + DYNAMIC_ENTRY_BYTES, found.end);
  writeFileSync(path, file);
  return found.directory;
}

function findRunpath(
  file: Buffer,
): { readonly directory: string; readonly entry: number; readonly end: number } | undefined {
  if (file.toString('latin1', 0, ELF_MAGIC.length) !== ELF_MAGIC) return undefined;
  const segments = readSegments(file);
  const dynamic = segments.find(({ type }) => type === SEGMENT_TYPE.dynamic);
  if (dynamic === undefined) return undefined;
  const entries = new Map<bigint, number>();
  let end = dynamic.offset;
  for (; end < dynamic.offset + dynamic.bytes; end += DYNAMIC_ENTRY_BYTES) {
    const tag = file.readBigUInt64LE(end);
    if (tag === DYNAMIC_TAG.end) break;
    if (!entries.has(tag)) entries.set(tag, end);
  }
  const entry = entries.get(DYNAMIC_TAG.runpath) ?? entries.get(DYNAMIC_TAG.rpath);
  const strings = entries.get(DYNAMIC_TAG.strings);
  if (entry === undefined || strings === undefined) return undefined;
  const readValue = (position: number): number => Number(file.readBigUInt64LE(position + 8));
  const table = readValue(strings);
  const segment = segments.find(
    ({ type, address, bytes }) => type === SEGMENT_TYPE.load && address <= table && table < address + bytes,
  );
  if (segment === undefined) return undefined;
  const start = table - segment.address + segment.offset + readValue(entry);
  const directory = file.toString('utf8', start, file.indexOf(0, start));
  if (!/^\/[^:$]*$/.test(directory)) return undefined;
  return { directory, entry, end: end + DYNAMIC_ENTRY_BYTES };
}

function readSegments(file: Buffer): readonly ElfSegment[] {
  const start = Number(file.readBigUInt64LE(ELF_HEADER.segmentTable));
  const bytes = file.readUInt16LE(ELF_HEADER.segmentEntryBytes);
  return Array.from({ length: file.readUInt16LE(ELF_HEADER.segmentCount) }, (_, index) => {
    const position = start + index * bytes;
    return {
      type: file.readUInt32LE(position),
      offset: Number(file.readBigUInt64LE(position + 8)),
      address: Number(file.readBigUInt64LE(position + 16)),
      bytes: Number(file.readBigUInt64LE(position + 32)),
    };
  });
}
