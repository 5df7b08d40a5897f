import { randomBytes } from 'node:crypto';
import { dirname } from 'node:path';
import { findProgram } from '../../../experiment/kernel/find-program.ts';
import type { SandboxOptions } from '../../../experiment/kernel/sandbox.ts';
import { findContainerlab, requireContainerlab } from '../../../lab/drivers/containerlab/binary.ts';
import {
  readDockerLocation,
  writeDockerLocation,
  type DockerLocation,
  type DockerLocationName,
} from '../../../lab/drivers/containerlab/docker/docker-location.ts';
import { listContainerImages } from '../../../lab/drivers/containerlab/image-sets.ts';
import { getDockerSocketPath } from '../../../lab/drivers/containerlab/docker/query-host-docker.ts';
import type { Topology } from '../../../model/topology/topology.ts';
import { withSystemPath } from '../../../base/linux/paths/system-path.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { PreparedRun } from '../directory/fill-run-directory.ts';
import { requireContainerImages } from './container-images.ts';

/** The sandbox requirements of a run's containers. */
export interface DockerSetup {
  readonly sandbox: Pick<SandboxOptions, 'docker' | 'containers' | 'userEnvironment'>;
  /** True if the run changes something that outlives its sandbox. A watchdog undoes those changes (undo.ndjson). */
  readonly needsWatchdog: boolean;
}

/** Writes the location of the run's Docker daemon to a file in the run directory, for the engine. */
export function prepareDocker({ directory, run }: PreparedRun, environment: Environment): void {
  const { docker, plan } = run;
  if (docker) writeDockerLocation(directory, createDockerConfig(docker.place, plan.topology, environment));
}

function createDockerConfig(location: DockerLocationName, lab: Topology, environment: Environment): DockerLocation {
  const containerlab = requireContainerlab(environment);
  switch (location) {
    case 'guest':
      return { place: location };
    case 'own': {
      const { archive } = requireContainerImages(environment, listContainerImages(lab));
      const controlGroup = `chaos-${randomBytes(3).toString('hex')}`;
      return { place: location, containerlab, archive, controlGroup };
    }
    case 'host': {
      const runId = randomBytes(4).toString('hex');
      return {
        place: location,
        containerlab,
        socket: getDockerSocketPath(environment) ?? '',
        run: runId,
      };
    }
    default:
      return location satisfies never;
  }
}

/** Prefers the user's containerlab, because a lab with vendor nodes was written for it. */
export function findUserContainerlab(environment: Environment): string | undefined {
  return findProgram('containerlab', withSystemPath(environment)['PATH']) ?? findContainerlab(environment);
}

/** Returns the sandbox options that the run's driver and Docker daemon need. */
export function resolveDockerSetup({ directory, run }: PreparedRun, environment: Environment): DockerSetup {
  // For an existing lab, the engine runs on the host next to the lab's processes, and must not kill any of them.
  if (run.driver === 'attach') {
    const isDeployed = run.plan.topology.attached?.deploy !== undefined;
    const userEnvironment = isDeployed
      ? { ...environment, CHAOS_CONTAINERLAB: findUserContainerlab(environment) }
      : undefined;
    return { sandbox: { containers: 'host', ...(userEnvironment && { userEnvironment }) }, needsWatchdog: true };
  }
  if (run.driver !== 'containerlab') return { sandbox: {}, needsWatchdog: false };
  const { place: location } = readDockerLocation(directory);
  if (location !== 'guest') return { sandbox: { containers: location }, needsWatchdog: true };
  const programsDirectory = dirname(requireContainerlab(environment));
  const { disk } = requireContainerImages(environment, listContainerImages(run.plan.topology));
  return { sandbox: { docker: { programsDirectory, diskImage: disk } }, needsWatchdog: false };
}
