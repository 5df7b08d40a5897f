import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { archiveCache } from './archive-cache.ts';

/** src/host and dist/host are both two below it. */
const packageRoot = join(dirname(fileURLToPath(import.meta.url)), '..', '..', '..');

/**
 * Directories of the package that brings `part` ready made for this platform (docs/contributing/releasing.md): in the node_modules of
 * `from`, or of a directory above it.
 */
export function findPrebuiltDirectories(
  part: 'kernel' | 'images',
  from: string = packageRoot,
): readonly string[] {
  if (archiveCache !== undefined) return [];
  const name = `chaos-orchestrator-${part}-${process.platform}-${process.arch}`;
  const found: string[] = [];
  for (let current = from; ; current = dirname(current)) {
    const directory = join(current, 'node_modules', name);
    if (existsSync(directory)) found.push(directory);
    if (current === dirname(current)) return found;
  }
}
