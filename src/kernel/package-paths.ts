import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ChaosError } from '../errors/chaos-error.ts';
import {
  cacheDirectory,
  userCacheDirectory,
  SHARED_CACHE,
} from '../linux/paths/cache-directory.ts';

/** The package: src/kernel and dist/kernel are both two below it. */
export const packageRoot: string = join(dirname(fileURLToPath(import.meta.url)), '..', '..');

/** Files that lie beside this module, in src as in dist (the build copies what is not TypeScript). */
export const kernelFiles: string = dirname(fileURLToPath(import.meta.url));

/** What runs inside a sandbox is always the compiled program: node 20 reads no TypeScript. */
export function distDirectory(): string {
  const dist = join(packageRoot, 'dist');
  if (!existsSync(dist))
    throw new ChaosError('cannot-run-here', `chaos is not built: ${dist} does not exist`, {
      hint: 'npm run build',
    });
  return dist;
}

/** The node_modules that holds our dependencies: our own, or the one that we are installed in. */
export function modulesDirectory(): string {
  for (let directory = packageRoot; ; directory = dirname(directory)) {
    const modules = join(directory, 'node_modules');
    if (existsSync(join(modules, 'koffi'))) return modules;
    if (directory === dirname(directory))
      throw new ChaosError('cannot-run-here', 'the package koffi is not installed', {
        hint: `cd ${packageRoot} && npm ci`,
      });
  }
}

/** Where kernels are built: ${XDG_CACHE_HOME:-~/.cache}/chaos/kernel, for root /var/cache/chaos/kernel */
export function kernelCache(): string {
  return join(cacheDirectory(process.env), 'kernel');
}

/** Where kernels are looked for, this user's own first. */
export function kernelCaches(): readonly string[] {
  const caches = [cacheDirectory(process.env), userCacheDirectory(process.env), SHARED_CACHE];
  return [...new Set(caches)].map((cache) => join(cache, 'kernel'));
}
