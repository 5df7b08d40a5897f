import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { didYouMean } from '../../../base/text/suggest-name.ts';

/** Images without daemons or routes, which have little to inspect. */
const IMAGES_WITHOUT_DAEMONS = ['', 'bridge', 'linux'];

/** @throws ChaosError 'usage' if the lab has no node with this name */
export function checkNodeExists({ topology }: Plan, name: string): void {
  const names = topology.nodes.map((node) => node.name);
  if (names.includes(name)) return;
  const suggestion = didYouMean(name, names);
  throw new ChaosError('usage', `the lab has no node "${name}"`, {
    hint: `${suggestion === undefined ? '' : `${suggestion} `}nodes: ${names.join(', ')}`,
  });
}

/**
 * Chooses the node for a shell when the user names none. Prefers nodes that run daemons, and among those a node on a
 * faulty link. The target of a node fault comes last, because it may be stopped.
 */
export function chooseDefaultNode({ topology, steps }: Plan, unfinishedStepIds: readonly string[]): string {
  const targets = steps
    .filter(({ id }) => unfinishedStepIds.includes(id))
    .flatMap(({ faults }) => faults.map(({ target }) => target));
  const links = targets.flatMap(({ directions }) => directions.map(({ link }) => link));
  const nodesOnFaultyLinks = topology.links
    .filter(({ id }) => links.includes(id))
    .flatMap(({ a, b }) => [a.node, b.node]);
  const faultedNodes = targets.flatMap(({ nodes = [] }) => nodes);
  const scores = topology.nodes.map(({ name, mappedImage }) => ({
    name,
    score:
      (faultedNodes.includes(name) ? 0 : 4) +
      (IMAGES_WITHOUT_DAEMONS.includes(mappedImage) ? 0 : 2) +
      (nodesOnFaultyLinks.includes(name) ? 1 : 0),
  }));
  return scores.sort((a, b) => b.score - a.score)[0]?.name ?? '';
}
