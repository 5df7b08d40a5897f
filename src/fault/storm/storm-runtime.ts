import type { StartReactionCheck } from '../reaction.ts';
import { SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { StormParams } from './storm.ts';

/** The value of IFLA_BRPORT_STATE for a forwarding bridge port (BR_STATE_FORWARDING). */
const FORWARDING = 3;

/**
 * Verifies the `storm` fault. Reports that the storm had no effect if spanning tree blocked the ingress port for the
 * whole fault. Otherwise it returns null, which means no finding.
 */
export const verifyStorm: StartReactionCheck<StormParams> = (_, direction, getListener) => {
  const switches = getListener(SwitchTracker);
  return ({ fromNs }) => {
    const { portState = null, sinceNs = 0 } = switches.findIngressPort(direction) ?? {};
    const isBlocked = portState !== null && portState !== FORWARDING && sinceNs <= fromNs;
    return isBlocked ? { seen: 1, hit: 0 } : null;
  };
};
