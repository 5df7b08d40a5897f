import { canonicalAddress } from '../../net/ip-address.ts';
import type { StartReactionCheck } from '../reaction.ts';
import { NeighborTracker, type NodeNeighborEntry } from '../wire/neighbor-tracker-runtime.ts';
import type { DuplicateIpParams } from './duplicate-ip.ts';

/** Did anybody put the address down as that of the second host? */
export const verifyDuplicateIp: StartReactionCheck<DuplicateIpParams> = (
  params,
  _,
  getListener,
) => {
  const neighbors = getListener(NeighborTracker);
  const address = canonicalAddress(params.address);
  const hasRogueMac = (each: NodeNeighborEntry): boolean =>
    each.present && each.address === address && each.mac === params.mac;
  return ({ fromNs }) =>
    // a cache that a step before has misled may still be
    neighbors.measureReaction(fromNs, (learned, present) =>
      [...learned, ...present].some(hasRogueMac),
    );
};
