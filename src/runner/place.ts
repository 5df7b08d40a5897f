import { chooseKernel, type KernelChoice } from '../kernel/choose.ts';
import { chooseDocker, type DockerChoice } from '../lab/containerlab/choose-docker.ts';
import { containerImagesOf } from '../lab/containerlab/image-sets.ts';
import type { Plan } from '../plan/plan.ts';
import { dockerOffers } from './docker/docker-offers.ts';
import { driverFor, type AskedPlace } from './driver.ts';
import { kernelNeedsOf } from './kernel-needs.ts';

/** Where a run happens, and by what its lab becomes real: a part of run.json. */
export interface Place extends KernelChoice {
  readonly driver: string;
  /** null: no container of ours */
  readonly docker: DockerChoice | null;
}

/** @throws ChaosError 'cannot-run-here' when nothing here can do what lab and faults need */
export async function choosePlace(
  plan: Plan,
  asked: AskedPlace,
  noFaults: boolean,
  environment: Readonly<Record<string, string | undefined>>,
): Promise<Place> {
  const driver = driverFor(plan.topology, asked);
  const needs = kernelNeedsOf(plan, { driver, noFaults });
  if (driver === 'attach') {
    const here = await chooseKernel({ netem: needs.netem }, { kernel: 'host', clock: 'real' });
    return { ...here, why: 'the existing lab runs on this kernel', driver, docker: null };
  }
  if (driver !== 'containerlab') {
    return { ...(await chooseKernel(needs, asked)), driver, docker: null };
  }
  const images = containerImagesOf(plan.topology);
  const docker = chooseDocker(asked, await dockerOffers(needs, images, environment));
  // the kernel that containers run on follows from where their Docker is
  const kernel = docker.place === 'guest' ? 'embedded' : 'host';
  const chosen = await chooseKernel(needs, { kernel, clock: 'real' });
  return { ...chosen, why: 'Docker runs on this kernel', driver, docker };
}
