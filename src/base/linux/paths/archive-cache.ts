import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * `chaos export` writes an archive that contains a copy of chaos. This marker file lies next to the package.json of
 * that copy.
 */
export const ARCHIVED_MARKER = 'archived';

/** The name of the archive directory that holds the kernel and the images. */
export const ARCHIVE_CACHE = 'cache';

/** The root directory of the chaos package. The depth of this file is the same under src/ and dist/. */
export const packageRoot: string = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..', '..');

/**
 * The cache directory if chaos runs from an exported archive, otherwise undefined. An archive uses no other cache, so
 * the machine's kernels and images cannot affect a replay.
 */
export const archiveCache: string | undefined = existsSync(join(packageRoot, ARCHIVED_MARKER))
  ? join(packageRoot, '..', ARCHIVE_CACHE)
  : undefined;
