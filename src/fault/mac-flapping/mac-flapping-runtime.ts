import type { StartReactionCheck } from '../reaction.ts';
import { NeighborTracker, type NodeNeighborEntry } from '../wire/neighbor-tracker-runtime.ts';
import { SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { MacFlappingParams } from './mac-flapping.ts';

/** Checks whether the switch at the end of the link newly learned the address on that port. */
export const verifyMacFlapping: StartReactionCheck<MacFlappingParams> = (
  { of: mac },
  direction,
  getListener,
) => {
  const [neighbors, switches] = [getListener(NeighborTracker), getListener(SwitchTracker)];
  return ({ fromNs }) => {
    const port = switches.findIngressPort(direction);
    if (port === undefined) return null;
    const portIndexes = switches.getInterfaceIndexes(port);
    const isSpoofedEntry = (each: NodeNeighborEntry): boolean =>
      each.node === port.node && each.address === null && each.mac === mac;
    const isOnPort = ({ index }: NodeNeighborEntry): boolean => portIndexes.includes(index);
    return neighbors.measureReaction(fromNs, (learned, present) => {
      // The address may also be known on another port in another VLAN, and stay there.
      const isElsewhere = present.some((each) => isSpoofedEntry(each) && !isOnPort(each));
      return learned.some((each) => {
        if (!isSpoofedEntry(each) || !each.present || !isOnPort(each)) return false;
        return each.previousEntry === undefined ? !isElsewhere : !isOnPort(each.previousEntry);
      });
    });
  };
};
