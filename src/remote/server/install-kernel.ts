import { copyFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { makeCacheDirectory } from '../../linux/paths/cache-directory.ts';
import { bootCheck } from '../../kernel/boot-check.ts';
import { toEmbeddedKernel, type KernelInfo } from '../../kernel/find-kernel.ts';
import { kernelCache } from '../../kernel/package-paths.ts';

/**
 * Put a kernel that was built elsewhere into this user's cache.
 * @returns why it does not start here, as with an older C library: it would be in the way of one that does
 */
export async function installUploadedKernel(directory: string): Promise<string | undefined> {
  const info = JSON.parse(readFileSync(join(directory, 'info.json'), 'utf8')) as KernelInfo;
  const { path, digest } = toEmbeddedKernel(info, directory);
  const { problem } = await bootCheck(path);
  if (problem !== undefined) return problem;
  const target = join(kernelCache(), digest);
  makeCacheDirectory(target);
  // by info.json it is found
  for (const name of ['linux', 'info.json']) {
    const temporary = join(target, `${name}.${process.pid}`);
    copyFileSync(join(directory, name), temporary);
    renameSync(temporary, join(target, name));
  }
  return undefined;
}
