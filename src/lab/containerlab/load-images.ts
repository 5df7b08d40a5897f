import { createReadStream } from 'node:fs';
import type Docker from 'dockerode';
import { ChaosError } from '../../errors/chaos-error.ts';
import type { Environment } from '../../linux/process/environment.ts';
import type { ContainerImages } from './container-images.ts';
import { queryHostDocker } from './query-host-docker.ts';

/** Loads an archive like `docker load`, without contacting a registry. */
export async function loadImages(docker: Docker, { archive }: Pick<ContainerImages, 'archive'>): Promise<void> {
  await waitForDockerOperation(docker, await docker.loadImage(createReadStream(archive)));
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
  await loadImages(docker, images);
  const tags = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
  return tags.filter((tag) => tag.startsWith('chaos/')).sort();
}

/**
 * Waits for a Docker build, load or import. Docker reports a failure at the end of the response, not in the HTTP
 * status.
 */
function waitForDockerOperation(
  docker: Docker,
  stream: NodeJS.ReadableStream,
  onOutput: (text: string) => void = () => undefined,
): Promise<void> {
  const modem = docker.modem as {
    followProgress(
      stream: NodeJS.ReadableStream,
      done: (error: Error | null) => void,
      onOutput: (message: { readonly stream?: string }) => void,
    ): void;
  };
  return new Promise((resolve, reject) => {
    modem.followProgress(
      stream,
      (error) => {
        if (error === null) resolve();
        else reject(error);
      },
      ({ stream: text }) => {
        onOutput(text ?? '');
      },
    );
  });
}
