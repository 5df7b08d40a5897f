import { chmodSync, mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../../../base/errors/chaos-error.ts';
import { createDockerClient } from '../../../undo/docker.ts';
import type { LabContext } from '../../lab.ts';
import { HOST_DIRECTORY, RUN_LABEL, type DockerLocation } from './docker-location.ts';
import type { LabDocker } from './lab-docker.ts';
import { createContainerlabHost } from '../containerlab-host.ts';

/**
 * Connects to the host's Docker daemon. The run adds only containers, with its ID in their names and labels. The host
 * stays unchanged, because containerlab runs in private namespaces and binds are copies in the run directory.
 */
export async function openHostDocker(
  location: Extract<DockerLocation, { readonly place: 'host' }>,
  context: LabContext,
): Promise<LabDocker> {
  const { containerlab, run } = location;
  // Resolve symbolic links such as /var/run, because `createContainerlabHost` needs real paths.
  const socket = realpathSync(location.socket);
  const directory = join(context.runDirectory, HOST_DIRECTORY);
  const address = `unix://${socket}`;
  if (context.journal === undefined) throw new ChaosError('bug', 'cannot start containers without an undo journal');
  await context.journal(`remove ${directory}`, { do: 'remove-directories', paths: [directory] });
  await context.journal(`remove the containers of run ${run}`, {
    do: 'remove-containers',
    docker: address,
    label: `${RUN_LABEL}=${run}`,
  });
  mkdirSync(directory, { recursive: true });
  // Daemons that run as other users must be able to read this directory.
  chmodSync(directory, 0o755);
  const host = createContainerlabHost([socket, directory, containerlab]);
  return {
    docker: await createDockerClient(address),
    address,
    runId: run,
    containerlab,
    host,
    directory,
    stop: () => Promise.resolve(),
  };
}
