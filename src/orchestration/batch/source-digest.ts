import { createHash } from 'node:crypto';
import { readlinkSync } from 'node:fs';
import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { walkBoundEntries, type BoundEntry } from '../runner/bound/bound-entries.ts';
import { withFileErrors } from '../../base/linux/fs/file-error.ts';
import { hashFile } from '../../base/linux/fs/read-chunks.ts';

/** One entry of a source, which is a file or directory that a lab mounts into its nodes. */
export const sourceEntrySchema = z.strictObject({
  /** The path inside the source. It is '' for the source itself. */
  name: z.string(),
  type: z.enum(['directory', 'file', 'link']),
  mode: z.int().min(0).max(0o7777),
  /** The SHA-256 of a file, the target of a link, or '' for a directory. */
  content: z.string(),
});
export type SourceEntry = Stored<typeof sourceEntrySchema>;

type CopiedEntry = BoundEntry & Pick<SourceEntry, 'type'>;

/** The latest digest of each source, with the file times and sizes that it is valid for. */
const knownDigests = new Map<string, { readonly stamp: string; readonly digest: string }>();

/** Returns the digest of a source. The content of an unchanged source is read only once. */
export function digestSource(path: string): string {
  return withFileErrors({ operation: 'read' }, () => {
    const entries = listCopiedEntries(path);
    const stamp = entries
      .map(({ relativePath, stats }) => [relativePath, stats.ino, stats.size, stats.ctimeMs].join('\0'))
      .join('\0');
    const known = knownDigests.get(path);
    if (known?.stamp === stamp) return known.digest;
    const digest = digestEntries(entries.map((entry) => toSourceEntry(entry, hashEntry)));
    knownDigests.set(path, { stamp, digest });
    return digest;
  });
}

/** Lists the entries that a node receives from a source. A directory comes before its contents. */
export function listCopiedEntries(path: string): readonly CopiedEntry[] {
  return [...walkBoundEntries(path)].filter((entry): entry is CopiedEntry => entry.type !== 'other');
}

export function toSourceEntry(entry: CopiedEntry, readContent: (file: CopiedEntry) => string): SourceEntry {
  const { path, relativePath: name, type, stats } = entry;
  const content = type === 'file' ? readContent(entry) : type === 'link' ? readlinkSync(path) : '';
  return { name, type, mode: stats.mode & 0o7777, content };
}

export function digestEntries(entries: readonly SourceEntry[]): string {
  const hash = createHash('sha256');
  for (const { name, type, mode, content } of entries) hash.update(JSON.stringify([name, type, mode, content]));
  return hash.digest('hex');
}

export function hashEntry({ path, stats }: CopiedEntry): string {
  // Files under /proc and /sys claim to be empty, and reading them can block.
  return stats.size > 0 ? hashFile(path) : createHash('sha256').digest('hex');
}
