import type { StartReactionCheck } from '../reaction.ts';
import { NO_STP_SWITCH, MAX_REPORT_DELAY_NS, SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { TopologyChangeParams } from './topology-change.ts';

/**
 * Verifies the `topology-change` fault: the switch must acknowledge the STP topology change notifications. A switch
 * discards notifications that do not arrive on a designated port.
 */
export const verifyTopologyChange: StartReactionCheck<TopologyChangeParams> = (_, direction, getListener) => {
  const switches = getListener(SwitchTracker);
  return ({ fromNs, toNs }) => {
    if (toNs - fromNs < 2 * MAX_REPORT_DELAY_NS) return null;
    if (switches.hasNoSpanningTree()) return NO_STP_SWITCH;
    const acknowledgedNs = switches.findReceivingBridge(direction)?.acknowledgedNs ?? -Infinity;
    return { seen: 1, hit: acknowledgedNs >= fromNs ? 1 : 0 };
  };
};
