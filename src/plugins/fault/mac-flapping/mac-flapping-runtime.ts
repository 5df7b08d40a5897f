import type { StartReactionCheck } from '../reaction.ts';
import { NeighborTracker, type NodeNeighborEntry } from '../wire/neighbor-tracker-runtime.ts';
import { SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { MacFlappingParams } from './mac-flapping.ts';

/**
 * Verifies the `mac-flapping` fault: the switch that receives the spoofed frames must learn their source MAC address on
 * the receiving port.
 */
export const verifyMacFlapping: StartReactionCheck<MacFlappingParams> = ({ of: mac }, direction, getListener) => {
  const [neighbors, switches] = [getListener(NeighborTracker), getListener(SwitchTracker)];
  return ({ fromNs }) => {
    const port = switches.findIngressPort(direction);
    if (port === undefined) return null;
    const portIndexes = switches.getInterfaceIndexes(port);
    const isSpoofedEntry = (each: NodeNeighborEntry): boolean =>
      each.node === port.node && each.address === null && each.mac === mac;
    const isOnPort = ({ index }: NodeNeighborEntry): boolean => portIndexes.includes(index);
    return neighbors.measureReaction(fromNs, (learned, present) => {
      // A new entry does not count as a move if the address is still known on another port, which can happen in another
      // VLAN.
      const isElsewhere = present.some((each) => isSpoofedEntry(each) && !isOnPort(each));
      return learned.some((each) => {
        if (!isSpoofedEntry(each) || !each.present || !isOnPort(each)) return false;
        return each.previousEntry === undefined ? !isElsewhere : !isOnPort(each.previousEntry);
      });
    });
  };
};
