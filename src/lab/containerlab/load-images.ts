import { createReadStream } from 'node:fs';
import type Docker from 'dockerode';
import { ChaosError } from '../../errors.ts';
import type { Environment } from './binary.ts';
import { dockerEnds } from './docker-progress.ts';
import type { ContainerImages } from './container-images.ts';
import { askMachineDocker } from './machine-docker.ts';

/** `docker load`: no registry has a part in it. */
export async function loadImages(
  docker: Docker,
  { archive }: Pick<ContainerImages, 'archive'>,
): Promise<void> {
  await dockerEnds(docker, await docker.loadImage(createReadStream(archive)));
}

/**
 * The images of ours into the machine's Docker, under their names (chaos/frr:latest). Gives those that it has now.
 * @throws ChaosError 'cannot-run-here' when no daemon answers
 */
export async function loadIntoMachine(
  environment: Environment,
  images: ContainerImages,
): Promise<readonly string[]> {
  const machine = await askMachineDocker(environment);
  if ('lacks' in machine) {
    throw new ChaosError('cannot-run-here', machine.lacks, {
      hint: 'run systemctl start docker, or set DOCKER_HOST=unix:///path/to/docker.sock',
    });
  }
  const { docker } = machine;
  await loadImages(docker, images);
  const tags = (await docker.listImages()).flatMap(({ RepoTags }) => RepoTags ?? []);
  return tags.filter((tag) => tag.startsWith('chaos/')).sort();
}
