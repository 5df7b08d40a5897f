import type Docker from 'dockerode';
import { unique } from '../../../base/collections/lists.ts';
import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { TopologyNode } from '../../../model/topology/topology.ts';
import { nullIfStatus } from '../../undo/docker.ts';
import { imageSetBuildCommand, listContainerImages } from './image-sets.ts';
import type { LabDocker } from './docker/lab-docker.ts';
import { dockerImageName } from './deploy-document.ts';

/**
 * Checks before the deployment that Docker has all images. A missing image is pulled only if the lab file asks for it.
 * @throws ChaosError 'lab-failed' with every node whose image is missing
 */
export async function checkDockerImages({ docker, runId }: LabDocker, nodes: readonly TopologyNode[]): Promise<void> {
  const missing: TopologyNode[] = [];
  for (const node of nodes) {
    if (!allowsPull(node) && !(await hasImage(docker, dockerImageName(node)))) missing.push(node);
  }
  if (missing.length === 0) return;
  const descriptions = missing.map((node) => `${dockerImageName(node)} (node '${node.name}')`);
  throw new ChaosError('lab-failed', `images are missing from ${describeDocker(runId)}: ${descriptions.join(', ')}`, {
    hint: unique(missing.map((node) => missingImageHint(node, nodes, runId))).join('\n'),
  });
}

/** Reads containerlab's `image-pull-policy` (nodes/config.go). Unlike in containerlab, the default is not to pull. */
function allowsPull({ foreign }: TopologyNode): boolean {
  const policy = foreign?.['image-pull-policy']?.toLowerCase();
  return policy !== undefined && policy !== 'never';
}

/** Asks the Docker daemon about the image, because the daemon knows all equivalent spellings of an image name. */
async function hasImage(docker: Docker, image: string): Promise<boolean> {
  return (await nullIfStatus([404], docker.getImage(image).inspect())) !== null;
}

function describeDocker(runId: string | null): string {
  return runId === null
    ? "the run's private Docker, which has only the images from 'chaos lab images build'"
    : "the host's Docker";
}

function missingImageHint(node: TopologyNode, nodes: readonly TopologyNode[], runId: string | null): string {
  const isPrivateDocker = runId === null;
  const buildCommand = (forNodes: readonly TopologyNode[]): string =>
    `sudo ${imageSetBuildCommand(listContainerImages({ nodes: forNodes })).join(' ')}`;
  if (node.foreign === undefined) {
    const build = buildCommand(nodes.filter(({ foreign }) => foreign === undefined));
    return isPrivateDocker ? build : `${build} --docker host`;
  }
  const label = 'set labels: {chaos.image: linux} in the lab file to use a built-in image instead';
  return isPrivateDocker
    ? `${buildCommand(nodes)}; or pass --docker host to use the images of the host's Docker; or ${label}`
    : `docker pull ${node.image}; or set image-pull-policy: IfNotPresent in the lab file; or ${label}`;
}
