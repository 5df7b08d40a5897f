import { chooseKernel, type KernelChoice } from '../kernel/choose-kernel.ts';
import { chooseDocker, type DockerChoice } from '../lab/containerlab/choose-docker.ts';
import { listContainerImages } from '../lab/containerlab/image-sets.ts';
import type { Plan } from '../plan/plan.ts';
import { checkDockerAvailability } from './docker/docker-availability.ts';
import { resolveDriver, type PlacementRequest } from './driver.ts';
import { findKernelNeeds } from './kernel-needs.ts';

/** Where a run happens, and by what its lab becomes real: a part of run.json. */
export interface RunPlacement extends KernelChoice {
  readonly driver: string;
  /** null: no container of ours */
  readonly docker: DockerChoice | null;
}

/** @throws ChaosError 'cannot-run-here' when nothing here can do what lab and faults need */
export async function choosePlacement(
  plan: Plan,
  request: PlacementRequest,
  noFaults: boolean,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<RunPlacement> {
  const driver = resolveDriver(plan.topology, request);
  const needs = findKernelNeeds(plan, { driver, noFaults });
  if (driver === 'attach') {
    const hostKernel = await chooseKernel(
      { netem: needs.netem },
      { kernel: 'host', clock: 'real' },
    );
    return { ...hostKernel, why: 'the existing lab runs on this kernel', driver, docker: null };
  }
  if (driver !== 'containerlab') {
    return { ...(await chooseKernel(needs, request)), driver, docker: null };
  }
  const images = listContainerImages(plan.topology);
  const docker = chooseDocker(request, await checkDockerAvailability(needs, images, environment));
  // the kernel that containers run on follows from where their Docker is
  const kernel = docker.place === 'guest' ? 'embedded' : 'host';
  const chosen = await chooseKernel(needs, { kernel, clock: 'real' });
  return { ...chosen, why: 'Docker runs on this kernel', driver, docker };
}
