import { createHash } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import type { RequestFile } from '../batch/request.ts';
import { changedFileError, validate } from '../batch/request-schema.ts';
import { digestEntries, listCopiedEntries, toSourceEntry, type SourceEntry } from '../batch/source-digest.ts';
import { sumBy } from '../collections/lists.ts';
import { tryParseJson } from '../collections/try-parse-json.ts';
import { ChaosError } from '../errors/chaos-error.ts';
import { isPlainRelativePath } from '../remote/tar-stream.ts';
import type { ClientContext } from '../runner/caller.ts';
import { formatMegabytes, QUEUE_LIMITS } from './protocol.ts';

/** A mounted file or directory as gzipped JSON: a list of entries, with the content of each file in base64. */
export type SourcePack = Buffer;

const entriesSchema = z.array(
  z.strictObject({
    name: z.string(),
    type: z.enum(['directory', 'file', 'link']),
    mode: z.int().min(0).max(0o7777),
    content: z.string(),
  }),
);

/** Limits the total size of the mounted files of one job. */
export class FileBudget {
  #bytes = 0;
  #count = 0;

  /** @throws ChaosError 'usage' if the limit is exceeded */
  spend(bytes: number, count: number): void {
    this.#bytes += bytes;
    this.#count += count;
    const { fileBytes, fileCount } = QUEUE_LIMITS;
    if (this.#bytes <= fileBytes && this.#count <= fileCount) return;
    throw new ChaosError(
      'usage',
      `the files that the lab mounts are too large for a queue (limit ${formatMegabytes(fileBytes)} in ${fileCount} files)`,
      { hint: 'put large files into an image, or use lab hosts (--on)' },
    );
  }
}

export function measureSource(path: string): readonly [bytes: number, count: number] {
  const entries = listCopiedEntries(path);
  return [sumBy(entries, ({ type, stats }) => (type === 'file' ? stats.size : 0)), entries.length];
}

/** @throws ChaosError 'invalid' if the source no longer has the digest */
export function packSource({ path, digest }: RequestFile): SourcePack {
  const entries = listCopiedEntries(path).map((entry) =>
    toSourceEntry(entry, (file) => (file.stats.size === 0 ? '' : readFileSync(file.path, 'base64'))),
  );
  if (digestPackedEntries(entries) !== digest) throw changedFileError(path);
  return gzipSync(JSON.stringify(entries));
}

/**
 * Writes a source from an untrusted pack to `root`/`name`. It creates no symbolic link, so that neither this function
 * nor the copy into the run directory can be led to another place.
 * @returns the links, for the runner to add to the run directory
 */
export function unpackSource(
  pack: SourcePack,
  { name, digest }: Omit<RequestFile, 'path'>,
  root: string,
  budget: FileBudget,
): ClientContext['links'] {
  const entries = validate<readonly SourceEntry[]>(entriesSchema, decompress(pack), `file ${name}`);
  budget.spend(
    sumBy(entries, ({ type, content }) => (type === 'file' ? Buffer.byteLength(content, 'base64') : 0)),
    entries.length,
  );
  if (digestPackedEntries(entries) !== digest)
    throw new ChaosError('invalid', `the file ${name} does not match its digest`);
  checkTree(entries, name);
  const getPath = (entry: SourceEntry): string => join(root, name, entry.name);
  mkdirSync(dirname(join(root, name)), { recursive: true });
  for (const entry of entries) {
    if (entry.type === 'directory') mkdirSync(getPath(entry));
    if (entry.type === 'file') writeFileSync(getPath(entry), entry.content, { encoding: 'base64', flag: 'wx' });
  }
  // Set the modes from the inside out, because some directories are read-only.
  for (const entry of entries.toReversed()) if (entry.type !== 'link') chmodSync(getPath(entry), entry.mode);
  return entries
    .filter(({ type }) => type === 'link')
    .map((link) => ({ name: join(name, link.name), target: link.content }));
}

/** Checks that each entry occurs once, and directly inside a directory that comes before it. */
function checkTree(entries: readonly SourceEntry[], source: string): void {
  const types = new Map<string, SourceEntry['type']>();
  for (const { name, type } of entries) {
    const parent = dirname(name) === '.' ? '' : dirname(name);
    const isInside = name === '' || (isPlainRelativePath(name) && types.get(parent) === 'directory');
    if (!isInside || types.has(name) || name.includes('\0')) {
      throw new ChaosError('invalid', `the file ${source} has an invalid entry ${JSON.stringify(name)}`);
    }
    types.set(name, type);
  }
}

function decompress(pack: SourcePack): unknown {
  try {
    // The factor leaves room for base64 and the names.
    return tryParseJson(gunzipSync(pack, { maxOutputLength: 1.5 * QUEUE_LIMITS.fileBytes }).toString());
  } catch {
    throw new ChaosError('invalid', 'a mounted file of the job is damaged or too large');
  }
}

function digestPackedEntries(entries: readonly SourceEntry[]): string {
  const hash = (content: string): string => createHash('sha256').update(content, 'base64').digest('hex');
  return digestEntries(
    entries.map((entry) => (entry.type === 'file' ? { ...entry, content: hash(entry.content) } : entry)),
  );
}
