import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** `chaos export` puts this file next to the package.json of the copy of chaos in an archive. */
export const ARCHIVED_MARKER = 'archived';

/** The directory next to that copy which holds the archive's kernel and images. */
export const ARCHIVE_CACHE = 'cache';

const packageRoot = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');

/**
 * The only cache that the copy of chaos in an archive uses. This keeps the machine's own kernels and images out of a
 * replay. It is undefined in an installed chaos.
 */
export const archiveCache: string | undefined = existsSync(join(packageRoot, ARCHIVED_MARKER))
  ? join(packageRoot, '..', ARCHIVE_CACHE)
  : undefined;
