import { unique } from '../../../base/collections/lists.ts';
import type { TrafficEndpoint } from './endpoints.ts';
import type { Indicator } from './indicators.ts';

/**
 * Lists the endpoints whose traffic no failure can affect, because none of their flows works. A host must reach another
 * host if there is one, because reaching its gateway says nothing about the network behind it.
 * @param isDead returns true for a flow that does not work even without failures
 */
export function listUnreachedEndpoints(
  endpoints: readonly TrafficEndpoint[],
  indicators: readonly Indicator[],
  isDead: (flow: Indicator) => boolean,
): readonly string[] {
  const hosts = new Set(endpoints.flatMap(({ node, isRouter }) => (isRouter ? [] : node.name)));
  return unique(endpoints.map(({ node }) => node.name)).filter((name) => {
    const flows = indicators.filter(({ flow, nodes }) => flow !== undefined && nodes.includes(name));
    const hostFlows = flows.filter(({ nodes }) => nodes.length > 1 && nodes.every((node) => hosts.has(node)));
    return (hostFlows.length > 0 ? hostFlows : flows).every(isDead);
  });
}
