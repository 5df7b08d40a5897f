import { createReadStream } from 'node:fs';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import type { ContainerImages } from './containers/container-images.ts';
import { queryHostDocker } from './docker/query-host-docker.ts';

/** One line of Docker's response to a load. */
interface LoadMessage {
  readonly error?: string;
}

/**
 * Loads an archive like `docker load`, without contacting a registry.
 * @throws ChaosError 'cannot-run-here' if Docker reports a failure
 */
export async function loadImages(docker: Docker, archive: string): Promise<void> {
  const response = await docker.loadImage(createReadStream(archive));
  const messages: readonly LoadMessage[] = await promisify(docker.modem.followProgress.bind(docker.modem))(response);
  // Docker reports a failure at the end of the response, not in the HTTP status.
  const failure = messages.find(({ error }) => error !== undefined)?.error;
  if (failure !== undefined) throw new ChaosError('cannot-run-here', `Docker could not load ${archive}: ${failure}`);
}

/**
 * Loads the images into the host's Docker daemon. Returns the tags of all built-in images that the daemon now has, such
 * as chaos/frr:latest.
 * @throws ChaosError 'cannot-run-here' if no daemon answers
 */
export async function loadIntoHostDocker(
  environment: Environment,
  images: ContainerImages,
): Promise<readonly string[]> {
  const hostDocker = await queryHostDocker(environment);
  if ('problem' in hostDocker) {
    throw new ChaosError('cannot-run-here', hostDocker.problem, {
      hint: 'run systemctl start docker, or set DOCKER_HOST=unix:///path/to/docker.sock',
    });
  }
  const { docker } = hostDocker;
  await loadImages(docker, images.archive);
  const tags = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
  return tags.filter((tag) => tag.startsWith('chaos/')).sort();
}
