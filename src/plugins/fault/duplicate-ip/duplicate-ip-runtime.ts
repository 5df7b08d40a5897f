import { canonicalAddress } from '../../../base/net/ip-address.ts';
import type { StartReactionCheck } from '../reaction.ts';
import { NeighborTracker, type NodeNeighborEntry } from '../wire/neighbor-tracker-runtime.ts';
import type { DuplicateIpParams } from './duplicate-ip.ts';

/**
 * Verifies the `duplicate-ip` fault: the ARP or IPv6 neighbor cache of some node must map the claimed IP address to the
 * rogue MAC address.
 */
export const verifyDuplicateIp: StartReactionCheck<DuplicateIpParams> = (params, _, getListener) => {
  const neighbors = getListener(NeighborTracker);
  const address = canonicalAddress(params.address);
  const hasRogueMac = (each: NodeNeighborEntry): boolean =>
    each.present && each.address === address && each.mac === params.mac;
  return ({ fromNs }) =>
    // A cache may still hold the rogue entry from an earlier step.
    neighbors.measureReaction(fromNs, (learned, present) => [...learned, ...present].some(hasRogueMac));
};
