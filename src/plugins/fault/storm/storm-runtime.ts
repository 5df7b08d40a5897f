import { BR_STATE_FORWARDING } from '../../../base/net/protocol-numbers.ts';
import type { StartReactionCheck } from '../reaction.ts';
import { SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { StormParams } from './storm.ts';

/**
 * Verifies the `storm` fault. Reports that the storm had no effect if spanning tree blocked the ingress port for the
 * whole fault. Otherwise it returns null, which means no finding.
 */
export const verifyStorm: StartReactionCheck<StormParams> = (_, direction, getListener) => {
  const switches = getListener(SwitchTracker);
  return ({ fromNs }) => {
    const { portState = null, sinceNs = 0 } = switches.findIngressPort(direction) ?? {};
    const isBlocked = portState !== null && portState !== BR_STATE_FORWARDING && sinceNs <= fromNs;
    return isBlocked ? { seen: 1, hit: 0 } : null;
  };
};
