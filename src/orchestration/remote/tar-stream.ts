import { lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { join } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { createGzip } from 'node:zlib';
import { ChaosError, errorMessage } from '../../base/errors/chaos-error.ts';
import { toFileError } from '../../base/linux/fs/file-error.ts';
import { SafeExtractor } from '../../base/linux/fs/safe-extractor.ts';
import type { Channel } from './channel.ts';
import { readTar } from './read-tar.ts';
import { readEntryContent, writeTar, type TarEntry } from './write-tar.ts';

/** One entry of a tar archive: a file, a directory (without its contents) or a symbolic link. */
export interface ArchiveMember {
  readonly path: string;
  /** The path inside the archive. */
  readonly name: string;
  readonly stats: Stats;
}

/** A base64 chunk of an archive. Null marks the end. */
export type ArchiveChunk = string | null;

/** The fastest level, because images can be hundreds of megabytes. Logs still shrink tenfold. */
const GZIP_OPTIONS = { level: 1, chunkSize: 128 * 1024 } as const;

/** Lists a path and everything below it, without following links. */
export function* listArchiveMembers(
  path: string,
  name: string,
  shouldInclude: (name: string) => boolean = () => true,
): Generator<ArchiveMember, void> {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats === undefined || stats.isSocket() || stats.isFIFO()) return;
  yield { path, name, stats };
  if (!stats.isDirectory()) return;
  for (const child of readdirSync(path).filter(shouldInclude).sort()) {
    yield* listArchiveMembers(join(path, child), join(name, child), shouldInclude);
  }
}

/** Streams the members as a compressed tar archive. */
export function packArchiveMembers(members: Iterable<ArchiveMember>): AsyncIterable<Buffer> {
  // The reader of the last stream receives the error.
  return pipeline(writeTar(Iterator.from(members).map(toTarEntry)), createGzip(GZIP_OPTIONS), () => undefined);
}

function toTarEntry({ path, name, stats }: ArchiveMember): TarEntry {
  const header = { name, mode: stats.mode & 0o7777, mtime: stats.mtime };
  if (stats.isDirectory()) return { header: { ...header, type: 'directory' } };
  if (stats.isSymbolicLink()) return { header: { ...header, type: 'symlink', linkname: readlinkSync(path) } };
  return { header: { ...header, size: stats.size }, content: readEntryContent(path, stats.size) };
}

export async function sendArchive(
  channel: Channel<ArchiveChunk, unknown>,
  members: Iterable<ArchiveMember>,
): Promise<void> {
  for await (const bytes of packArchiveMembers(members)) {
    channel.send(bytes.toString('base64'));
    if (!(await channel.drained())) return;
  }
  channel.send(null);
}

const BLOCK_BYTES = 4096;

export interface UnpackOptions {
  /** An entry that fails this test makes the archive invalid. */
  readonly isExpected?: (name: string, isLink: boolean) => boolean;
  /** The mode bits to keep. */
  readonly modeMask?: number;
  /** The limit for the unpacked size. Each entry counts as at least one disk block. */
  readonly maxBytes?: number | undefined;
}

/** Unpacks an archive sent by `sendArchive`. */
export function receiveArchive(channel: Pick<Channel<never, ArchiveChunk>, 'next'>, directory: string): Promise<void> {
  return unpackArchive(decodeChunks(channel), directory);
}

/** Unpacks an untrusted archive from `packArchiveMembers`. It does not restore modification times. */
export async function unpackArchive(
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
  directory: string,
  { isExpected = () => true, modeMask = 0o7777, maxBytes = Infinity }: UnpackOptions = {},
): Promise<void> {
  using extractor = new SafeExtractor(directory);
  let bytes = 0;
  let path = directory;
  try {
    await readTar(Readable.from(chunks), 'gzip', ({ name, type, linkname, mode, size }) => {
      // The sender writes no hard links, and they would not count towards the size limit.
      if (type === 'link' || !isExpected(name, type === 'symlink')) throw new Error(`unexpected entry ${name}`);
      bytes += Math.max(size, BLOCK_BYTES);
      if (bytes > maxBytes) throw new Error('they are too large');
      path = join(directory, name);
      extractor.add({ name, type, linkname, mode: mode & modeMask });
      return { write: (chunk) => extractor.write(chunk), end: () => extractor.endFile() };
    });
  } catch (cause) {
    if (cause instanceof ChaosError) throw cause;
    throw (
      toFileError(cause, { operation: 'write', path }) ??
      new ChaosError('cannot-run-here', `the transferred files are damaged: ${errorMessage(cause)}`, { cause })
    );
  }
  extractor.finish();
}

export async function* decodeChunks(channel: Pick<Channel<never, ArchiveChunk>, 'next'>): AsyncGenerator<Buffer, void> {
  for (let chunk = await channel.next(); chunk !== null; chunk = await channel.next()) {
    yield Buffer.from(chunk, 'base64');
  }
}
