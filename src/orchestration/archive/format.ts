import { z } from 'zod';
import type { Stored } from '../../base/collections/stored.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { ARCHIVE_CACHE } from '../../base/linux/paths/archive-cache.ts';

/**
 * The format version of exported runs. An archive is replayed by the copy of chaos inside it. Other releases depend
 * only on the definitions in this file, and on that copy's command `replay RUN --out DIR [--quiet] [--verbose]`. A
 * change to either needs a new version number (docs/reference/outputs.md).
 */
export const ARCHIVE_SCHEMA = 'chaos.archive/1';

/** Paths inside the archive, relative to its top-level directory. */
export const ARCHIVE_PATHS: Readonly<
  Record<'run' | 'program' | 'main' | 'kernel' | 'images' | 'layers' | 'checksums', string>
> = {
  run: 'run',
  program: 'program',
  main: 'program/dist/cli/main.js',
  kernel: `${ARCHIVE_CACHE}/kernel/archived`,
  images: `${ARCHIVE_CACHE}/trees/images`,
  layers: `${ARCHIVE_CACHE}/trees/layers`,
  checksums: 'SHA256SUMS',
};

export const MAX_MEMBERS = 500_000;
export const MAX_TOTAL_BYTES = 32 * 2 ** 30;
/** The largest size that a ustar header can hold. */
export const MAX_FILE_BYTES = 8 * 2 ** 30 - 1;
export const MAX_MANIFEST_BYTES = 2 ** 20;

const manifestSchema = z.object({
  schema: z.literal(ARCHIVE_SCHEMA),
  /** For example 'linux-x64'. */
  platform: z.string(),
  /** `digest` is the SHA-256 of events.ndjson. */
  run: z.object({ id: z.string(), digest: z.string().regex(/^[\da-f]{64}$/) }),
  /** The `build` field of run.json, which identifies the software that made the run. */
  build: z.record(z.string(), z.string()),
  /** The image layer that contains bin/node. */
  nodeLayer: z.string().regex(/^[\da-f]{16}$/),
  /** The number of tar entries between the manifest and the checksum file. `bytes` is their total size. */
  members: z.int().nonnegative(),
  bytes: z.int().nonnegative(),
});
export type ArchiveManifest = Stored<typeof manifestSchema>;

export function currentPlatform(): string {
  return `${process.platform}-${process.arch}`;
}

/**
 * Parses and validates the manifest of an archive.
 * @throws ChaosError 'invalid' for another version of the format, Error for a damaged manifest
 */
export function parseManifest(text: string, file: string): ArchiveManifest {
  const value: unknown = JSON.parse(text);
  const schema = z.object({ schema: z.string().max(100) }).safeParse(value).data?.schema;
  if (schema !== undefined && schema !== ARCHIVE_SCHEMA) {
    throw new ChaosError(
      'invalid',
      `${file} has the format ${schema}, but this version of chaos reads only ${ARCHIVE_SCHEMA}`,
      { hint: 'upgrade chaos' },
    );
  }
  const parsed = manifestSchema.safeParse(value);
  if (parsed.success) return parsed.data;
  throw new Error(`its manifest has no valid "${parsed.error.issues[0]?.path.join('.') ?? ''}"`);
}

/** Describes the limit that an archive of this size exceeds, if any. */
export function describeExceededLimit({
  members,
  bytes,
}: Pick<ArchiveManifest, 'members' | 'bytes'>): string | undefined {
  if (members > MAX_MEMBERS) return `${members} files (limit ${MAX_MEMBERS})`;
  if (bytes <= MAX_TOTAL_BYTES) return undefined;
  return `${formatArchiveSize(bytes)} (limit ${formatArchiveSize(MAX_TOTAL_BYTES)})`;
}

export function formatArchiveSize(bytes: number): string {
  return `${Math.ceil(bytes / 2 ** 20)} MB`;
}

/** Returns one line of SHA256SUMS, escaped as sha256sum(1) expects. */
export function formatChecksumLine(sha256: string, name: string): string {
  const escaped = name.replaceAll('\\', '\\\\').replaceAll('\n', '\\n').replaceAll('\r', '\\r');
  return `${escaped === name ? '' : '\\'}${sha256}  ${escaped}\n`;
}

/**
 * Returns the mode bits that an archive entry may have. Files are never setuid or setgid. Directories may have the
 * setgid and sticky bits, which give no privileges and may occur in a lab's bind mounts.
 */
export function allowedModeBits(type: string): number {
  return type === 'directory' ? 0o3777 : 0o777;
}
