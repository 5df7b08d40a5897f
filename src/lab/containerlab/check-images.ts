import type Docker from 'dockerode';
import { ChaosError } from '../../errors.ts';
import type { TopologyNode } from '../topology.ts';
import { buildCommand, containerImagesOf } from './image-sets.ts';
import type { LabDocker } from './lab-docker.ts';
import { dockerImage } from './lab-document.ts';

/**
 * Before anything is deployed: what the daemon has not is never pulled, but where the lab file asks for it.
 * @throws ChaosError 'lab-failed' with every node whose image is missing, and what to do
 */
export async function checkImages(
  { docker, run }: LabDocker,
  nodes: readonly TopologyNode[],
): Promise<void> {
  const missing: TopologyNode[] = [];
  for (const node of nodes) {
    if (!isPulled(node) && !(await isThere(docker, dockerImage(node)))) missing.push(node);
  }
  if (missing.length === 0) return;
  const what = missing.map((node) => `${dockerImage(node)} (node '${node.name}')`);
  throw new ChaosError('lab-failed', `images are missing from ${whose(run)}: ${what.join(', ')}`, {
    hint: [...new Set(missing.map((node) => remedy(node, nodes, run)))].join('\n'),
  });
}

/** containerlab's own key (nodes/config.go); its default would pull what is missing. */
function isPulled({ foreign }: TopologyNode): boolean {
  const policy = foreign?.['image-pull-policy']?.toLowerCase();
  return policy !== undefined && policy !== 'never';
}

/** The daemon knows every way in which a name may be written. */
async function isThere(docker: Docker, image: string): Promise<boolean> {
  try {
    await docker.getImage(image).inspect();
    return true;
  } catch (error) {
    if ((error as { readonly statusCode?: number }).statusCode === 404) return false;
    throw error;
  }
}

function whose(run: string | null): string {
  return run === null
    ? "the run's private Docker, which has only the images from 'chaos lab images build'"
    : "the host's Docker";
}

function remedy(node: TopologyNode, nodes: readonly TopologyNode[], run: string | null): string {
  if (node.foreign === undefined) {
    const ours = nodes.filter(({ foreign }) => foreign === undefined);
    const build = `sudo ${buildCommand(containerImagesOf({ nodes: ours })).join(' ')}`;
    return run === null ? build : `${build} --docker host`;
  }
  const label = 'set labels: {chaos.image: linux} in the lab file to use a built-in image instead';
  return run === null
    ? `sudo ${buildCommand(containerImagesOf({ nodes })).join(' ')}; or pass --docker host to use the images of the host's Docker; or ${label}`
    : `docker pull ${node.image}; or set image-pull-policy: IfNotPresent in the lab file; or ${label}`;
}
