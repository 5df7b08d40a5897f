import { dirname } from 'node:path';
import { listBuiltKernels } from '../../../src/experiment/kernel/find-kernel.ts';
import type { GuestDocker } from '../../../src/experiment/kernel/sandbox.ts';
import { findContainerlab } from '../../../src/lab/drivers/containerlab/binary.ts';
import { findContainerImages } from '../../../src/orchestration/runner/docker/container-images.ts';

/**
 * Returns the files that container labs need, if `chaos lab containerlab` and `chaos lab images build` have been run.
 */
export function findTestGuestDocker(images: readonly string[] = []): GuestDocker | undefined {
  const containerlab = findContainerlab(process.env);
  const disk = findContainerImages(process.env, images)?.disk;
  if (containerlab === undefined || disk === undefined || listBuiltKernels('full').length === 0) {
    return undefined;
  }
  return { programsDirectory: dirname(containerlab), diskImage: disk };
}
