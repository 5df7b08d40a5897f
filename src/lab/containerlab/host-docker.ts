import { chmodSync, mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../errors/chaos-error.ts';
import { createDockerClient } from '../../undo/docker.ts';
import type { LabContext } from '../lab.ts';
import { HOST_DIRECTORY, RUN_LABEL, type DockerLocation } from './docker-location.ts';
import type { LabDocker } from './lab-docker.ts';
import { createContainerlabHost } from './containerlab-host.ts';

/**
 * The daemon of the machine. What is ours in it are containers with the run's id in their names and labels; the machine
 * itself gets nothing: containerlab works in namespaces of its own, and binds are copies in the run directory.
 */
export async function openHostDocker(
  location: Extract<DockerLocation, { readonly place: 'host' }>,
  context: LabContext,
): Promise<LabDocker> {
  const { containerlab, run } = location;
  // /var/run is a link: what is kept must be where it really is
  const socket = realpathSync(location.socket);
  const directory = join(context.runDirectory, HOST_DIRECTORY);
  const address = `unix://${socket}`;
  if (context.journal === undefined)
    throw new ChaosError('bug', 'cannot start containers without an undo journal');
  await context.journal(`remove ${directory}`, { do: 'remove-directories', paths: [directory] });
  await context.journal(`remove the containers of run ${run}`, {
    ...{ do: 'remove-containers', docker: address, label: `${RUN_LABEL}=${run}` },
  });
  mkdirSync(directory, { recursive: true });
  // daemons of other users read in there
  chmodSync(directory, 0o755);
  const host = createContainerlabHost([socket, directory, containerlab]);
  return {
    docker: await createDockerClient(address),
    ...{ address, run, containerlab, host, directory },
    stop: () => Promise.resolve(),
  };
}
