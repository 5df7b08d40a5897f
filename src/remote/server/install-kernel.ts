import { copyFileSync, readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { makeCacheDirectory } from '../../linux/paths/cache-directory.ts';
import { bootCheck } from '../../kernel/boot-check.ts';
import { toEmbeddedKernel, type KernelInfo } from '../../kernel/find-kernel.ts';
import { kernelCache } from '../../kernel/package-paths.ts';

/**
 * Copies a kernel that was built on another machine into this user's cache. A kernel that does not boot here, for
 * example because the C library is older, is not installed, since it would hide a working one.
 * @returns the reason why the kernel does not boot, or undefined on success
 */
export async function installUploadedKernel(directory: string): Promise<string | undefined> {
  const info = JSON.parse(readFileSync(join(directory, 'info.json'), 'utf8')) as KernelInfo;
  const { path, digest } = toEmbeddedKernel(info, directory);
  const { problem } = await bootCheck(path);
  if (problem !== undefined) return problem;
  const target = join(kernelCache(), digest);
  makeCacheDirectory(target);
  // Copy info.json last, because it makes the kernel discoverable.
  for (const name of ['linux', 'info.json']) {
    const temporary = join(target, `${name}.${process.pid}`);
    copyFileSync(join(directory, name), temporary);
    renameSync(temporary, join(target, name));
  }
  return undefined;
}
