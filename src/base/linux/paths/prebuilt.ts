import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { archiveCache, packageRoot } from './archive-cache.ts';

/**
 * Returns the installed copies of the npm package with the prebuilt kernel or images for this platform
 * (docs/contributing/releasing.md). It searches node_modules in `from` and in all its parent directories.
 */
export function findPrebuiltDirectories(part: 'kernel' | 'images', from: string = packageRoot): readonly string[] {
  if (archiveCache !== undefined) return [];
  const name = `chaos-orchestrator-${part}-${process.platform}-${process.arch}`;
  const found: string[] = [];
  for (let current = from; ; current = dirname(current)) {
    const directory = join(current, 'node_modules', name);
    if (existsSync(directory)) found.push(directory);
    if (current === dirname(current)) return found;
  }
}
