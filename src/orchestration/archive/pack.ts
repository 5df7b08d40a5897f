import { createHash } from 'node:crypto';
import { readlinkSync, readSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { pack, type Header, type Pack } from 'tar-stream';
import { sumBy } from '../../base/collections/lists.ts';
import { ChaosError, toSafeJson } from '../../base/errors/chaos-error.ts';
import { isWhiteout } from '../../lab/image/layers/layer-files.ts';
import type { ArchiveMember } from '../remote/tar-stream.ts';
import { ARCHIVE_ROOT, MANIFEST_MEMBER } from '../runner/directory/archive-signature.ts';
import {
  allowedModeBits,
  formatChecksumLine,
  describeExceededLimit,
  MAX_FILE_BYTES,
  formatArchiveSize,
  ARCHIVE_PATHS,
  type ArchiveManifest,
} from './format.ts';
import { openFile } from '../../base/linux/fs/with-file.ts';

/** A file from the disk, or a generated file. Names are relative to the top-level directory. */
export type ArchiveSource = ArchiveMember | { readonly name: string; readonly text: string };

interface TarEntry {
  readonly header: Partial<Header> & Pick<Header, 'name'>;
  /** Only regular files have content. */
  readonly content?: () => Iterable<Buffer>;
}

const READ_BYTES = 2 ** 20;
const GZIP_BLOCK_BYTES = 4 * 2 ** 20;
/** The number of blocks that are compressed at the same time. It equals the default size of Node's thread pool. */
const PARALLEL_BLOCKS = 4;

/**
 * Produces the bytes of an archive while the caller consumes them. Missing parent directories are added.
 * @throws ChaosError 'usage' if the sources cannot be stored in an archive
 */
export function packArchive(
  metadata: Omit<ArchiveManifest, 'members' | 'bytes'>,
  sources: Iterable<ArchiveSource>,
): AsyncIterable<Buffer> {
  const entries = [...toTarEntries(sources)];
  const bytes = sumBy(entries, ({ header }) => header.size ?? 0);
  const manifest: ArchiveManifest = { ...metadata, members: entries.length, bytes };
  const limit = describeExceededLimit(manifest);
  if (limit !== undefined) {
    throw new ChaosError('usage', `the archive would be too large to replay: ${limit}`);
  }
  return compress(writeTar([textEntry(MANIFEST_MEMBER, toSafeJson(manifest)), ...entries]));
}

function* toTarEntries(sources: Iterable<ArchiveSource>): Generator<TarEntry, void> {
  const directories = new Set([ARCHIVE_ROOT]);
  const nameByInode = new Map<string, string>();
  function* missingParents(name: string): Generator<TarEntry, void> {
    const parent = dirname(name);
    if (directories.has(parent)) return;
    yield* missingParents(parent);
    directories.add(parent);
    yield { header: { name: parent, type: 'directory', mode: 0o755 } };
  }
  for (const source of sources) {
    const name = `${ARCHIVE_ROOT}/${source.name}`;
    yield* missingParents(name);
    if ('text' in source) {
      yield textEntry(name, source.text);
      continue;
    }
    if (source.stats.isDirectory()) directories.add(name);
    yield diskEntry({ ...source, name }, nameByInode);
  }
}

function textEntry(name: string, text: string): TarEntry {
  const bytes = Buffer.from(text);
  return { header: { name, type: 'file', mode: 0o644, size: bytes.length }, content: () => [bytes] };
}

function diskEntry({ path, name, stats }: ArchiveMember, nameByInode: Map<string, string>): TarEntry {
  const { size, mtime } = stats;
  const header = { name, mode: stats.mode & 0o7777, mtime };
  if (stats.isSymbolicLink()) {
    return { header: { ...header, type: 'symlink', linkname: readlinkSync(path) } };
  }
  if (isWhiteout(stats)) return { header: { ...header, type: 'character-device' } };
  const type = stats.isDirectory() ? 'directory' : 'file';
  if ((header.mode & ~allowedModeBits(type)) !== 0) throw unsupportedFileError(path, 'is setuid or setgid');
  if (type === 'directory') return { header: { ...header, type } };
  if (!stats.isFile()) throw unsupportedFileError(path, 'is a device');
  if (size > MAX_FILE_BYTES) throw unsupportedFileError(path, `exceeds ${formatArchiveSize(MAX_FILE_BYTES)}`);
  if (stats.nlink > 1) {
    const inode = `${stats.dev}:${stats.ino}`;
    const linkname = nameByInode.get(inode);
    if (linkname !== undefined) return { header: { ...header, type: 'link', linkname } };
    nameByInode.set(inode, name);
  }
  return { header: { ...header, type, size }, content: () => readChunks(path, size) };
}

function unsupportedFileError(path: string, reason: string): ChaosError {
  return new ChaosError('usage', `cannot put ${path} into an archive: it ${reason}`);
}

function* readChunks(path: string, size: number): Generator<Buffer, void> {
  using file = openFile(path, 'r');
  for (let remaining = size; remaining > 0;) {
    const chunk = Buffer.allocUnsafe(Math.min(remaining, READ_BYTES));
    const length = readSync(file.fd, chunk);
    if (length === 0) throw new ChaosError('cannot-run-here', `${path} changed during the export`);
    remaining -= length;
    yield chunk.subarray(0, length);
  }
}

async function* writeTar(entries: readonly TarEntry[]): AsyncGenerator<Buffer, void> {
  const tar = pack();
  addEntries(tar, entries).catch((error: unknown) => tar.destroy(error as Error));
  yield* tar as AsyncIterable<Buffer>;
}

/** The checksums come last, because they are computed while writing. */
async function addEntries(tar: Pack, entries: readonly TarEntry[]): Promise<void> {
  let checksums = '';
  for (const entry of entries) {
    const sha256 = await addEntry(tar, entry);
    if (sha256 === undefined) continue;
    checksums += formatChecksumLine(sha256, entry.header.name.slice(ARCHIVE_ROOT.length + 1));
  }
  await addEntry(tar, textEntry(`${ARCHIVE_ROOT}/${ARCHIVE_PATHS.checksums}`, checksums));
  tar.finalize();
}

/** Returns the SHA-256 of the content if the entry is a regular file. */
async function addEntry(tar: Pack, { header, content }: TarEntry): Promise<string | undefined> {
  const { promise: added, resolve } = Promise.withResolvers<unknown>();
  const sink = tar.entry(header, resolve);
  // The reader of the archive receives the error.
  sink.on('error', () => undefined);
  if (content === undefined) return added.then(() => undefined);
  const hash = createHash('sha256');
  for (const chunk of content()) {
    hash.update(chunk);
    if (!sink.write(chunk)) await Promise.race([new Promise<void>((drain) => sink.once('drain', drain)), added]);
    if (sink.destroyed) return undefined;
  }
  sink.end(undefined);
  await added;
  return hash.digest('hex');
}

/** Compresses blocks in parallel. Concatenated gzip members are one valid gzip file (RFC 1952, section 2.2). */
async function* compress(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void> {
  const compressBlock = (block: readonly Buffer[]): Promise<Buffer> =>
    promisify(gzip)(Buffer.concat(block), { level: 1, chunkSize: GZIP_BLOCK_BYTES });
  const pending: Promise<Buffer>[] = [];
  let block: Buffer[] = [];
  let blockBytes = 0;
  for await (const chunk of chunks) {
    if (blockBytes >= GZIP_BLOCK_BYTES) {
      pending.push(compressBlock(block));
      block = [];
      blockBytes = 0;
      if (pending.length === PARALLEL_BLOCKS) yield* pending.splice(0, 1);
    }
    block.push(chunk);
    blockBytes += chunk.length;
  }
  yield* [...pending, compressBlock(block)];
}
