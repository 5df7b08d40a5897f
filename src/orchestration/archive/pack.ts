import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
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
import { readEntryContent, writeTar, type TarEntry } from '../remote/write-tar.ts';

/** A file from the disk, or a generated file. Names are relative to the top-level directory. */
export type ArchiveSource = ArchiveMember | { readonly name: string; readonly text: string };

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
  return compress(writeTar(withChecksums([textEntry(MANIFEST_MEMBER, toSafeJson(manifest)), ...entries])));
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
  return { header: { name, type: 'file', mode: 0o644, size: bytes.length }, content: [bytes] };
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
  return { header: { ...header, type, size }, content: readEntryContent(path, size) };
}

function unsupportedFileError(path: string, reason: string): ChaosError {
  return new ChaosError('usage', `cannot put ${path} into an archive: it ${reason}`);
}

/** The checksums come last, because they are computed while writing. */
function* withChecksums(entries: readonly TarEntry[]): Generator<TarEntry, void> {
  let checksums = '';
  function* hashContent(name: string, content: Iterable<Buffer>): Generator<Buffer, void> {
    const hash = createHash('sha256');
    for (const chunk of content) {
      hash.update(chunk);
      yield chunk;
    }
    checksums += formatChecksumLine(hash.digest('hex'), name.slice(ARCHIVE_ROOT.length + 1));
  }
  for (const { header, content } of entries)
    yield { header, ...(content && { content: hashContent(header.name, content) }) };
  yield textEntry(`${ARCHIVE_ROOT}/${ARCHIVE_PATHS.checksums}`, checksums);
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
