import { existsSync } from 'node:fs';
import { listModulePaths } from './npm-packages.ts';
import { archiveCache, packageRoot } from './archive-cache.ts';

/**
 * Returns the installed copies of the npm package with the prebuilt kernel or images for this platform
 * (docs/contributing/releasing.md). It searches node_modules in `from` and in all its parent directories.
 */
export function findPrebuiltDirectories(part: 'kernel' | 'images', from: string = packageRoot): readonly string[] {
  if (archiveCache !== undefined) return [];
  const name = `chaos-orchestrator-${part}-${process.platform}-${process.arch}`;
  return listModulePaths(name, from).filter((path) => existsSync(path));
}
