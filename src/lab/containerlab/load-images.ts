import { createReadStream } from 'node:fs';
import type Docker from 'dockerode';
import { ChaosError } from '../../errors/chaos-error.ts';
import type { Environment } from '../../linux/process/environment.ts';
import type { ContainerImages } from './container-images.ts';
import { queryHostDocker } from './query-host-docker.ts';

/** Loads an archive like `docker load`, without contacting a registry. */
export async function loadImages(docker: Docker, archive: string): Promise<void> {
  const response = await docker.loadImage(createReadStream(archive));
  const modem = docker.modem as {
    followProgress(stream: NodeJS.ReadableStream, onEnd: (error: Error | null) => void): void;
  };
  // Docker reports a failure at the end of the response, not in the HTTP status.
  await new Promise<void>((resolve, reject) => {
    modem.followProgress(response, (error) => {
      if (error === null) resolve();
      else reject(error);
    });
  });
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
