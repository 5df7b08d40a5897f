import { ChaosError } from '../errors/chaos-error.ts';
import {
  chooseKernel,
  detectKernelAvailability,
  type KernelRequest,
  type KernelRequirements,
  type KernelAvailability,
} from './choose-kernel.ts';
import type { EmbeddedKernel } from './find-kernel.ts';

/** What is being built will be like this. */
const FUTURE_KERNEL: EmbeddedKernel = {
  ...{ path: '', digest: '', version: '', source: 'built' },
  ...{ warp: true, wires: true, seccomp: true },
};

/** What a build takes that cannot say it yet. */
const DEFAULT_BUILD_MS = 5 * 60_000;

/**
 * While the embedded kernel is being built: does a run wait for it? Not where it takes the host's kernel either way, nor
 * where that can do it in less time than the build still takes.
 * @param labMs lab time of the run, which is its time on the host's kernel
 * @throws ChaosError of what would be refused with that kernel too
 */
export async function isWorthWaiting(
  requirements: KernelRequirements,
  requested: KernelRequest,
  labMs: number,
  availability?: KernelAvailability,
): Promise<boolean> {
  const current = availability ?? (await detectKernelAvailability(requirements));
  const choiceAfterBuild = await chooseKernel(requirements, requested, {
    ...current,
    embedded: FUTURE_KERNEL,
  });
  if (choiceAfterBuild.kernel === 'host') return false;
  try {
    const choice = await chooseKernel(requirements, requested, current);
    return choice.kernel === 'embedded' || labMs > (current.building?.leftMs ?? DEFAULT_BUILD_MS);
  } catch (error) {
    if (error instanceof ChaosError) return true;
    throw error;
  }
}
