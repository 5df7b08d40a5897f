import { isBridge, findNodesBehind, type Topology, type TopologyLink } from '../../../model/topology/topology.ts';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import { formatBitRate } from '../../../input/scenario/units.ts';

/**
 * The maximum rate of a link on which frames may loop. On faster links, looping frames keep the CPU permanently busy,
 * and the warp clock advances only while the CPU is idle.
 */
const MAX_LOOP_BIT_PER_SEC = 10e6;

/** Returns the links that are part of a ring of switches. Frames could loop on them if spanning tree failed. */
export function findRingLinks(topology: Topology): readonly TopologyLink[] {
  const switches = new Set(topology.nodes.filter(isBridge).map(({ name }) => name));
  const switchLinks = topology.links.filter(({ a, b }) => switches.has(a.node) && switches.has(b.node));
  return switchLinks.filter((link) => findNodesBehind(link.a, link, switchLinks).has(link.b.node));
}

/** Returns a validation error if one of the links exceeds `MAX_LOOP_BIT_PER_SEC`. */
export function validateLoopRates(links: readonly TopologyLink[]): ParamRejection | undefined {
  const tooFastLink = links.find(({ rateBitPerSec }) => rateBitPerSec > MAX_LOOP_BIT_PER_SEC);
  if (tooFastLink === undefined) return undefined;
  const maxRate = formatBitRate(MAX_LOOP_BIT_PER_SEC);
  const actualRate = formatBitRate(tooFastLink.rateBitPerSec);
  return {
    message: `frames may loop on link ${tooFastLink.id}, and its rate of ${actualRate} is too high for that; set a rate of at most ${maxRate} in the lab file (vars: {chaos: {rate: 2mbit}})`,
  };
}
