import type { StartReactionCheck } from '../reaction.ts';
import { SwitchTracker } from '../wire/switch-tracker-runtime.ts';
import type { StormParams } from './storm.ts';

/** A value of IFLA_BRPORT_STATE. */
const FORWARDING = 3;

/** Reports no reaction if spanning tree blocked the ingress port for the whole fault. */
export const verifyStorm: StartReactionCheck<StormParams> = (_, direction, getListener) => {
  const switches = getListener(SwitchTracker);
  return ({ fromNs }) => {
    const { portState = null, sinceNs = 0 } = switches.findIngressPort(direction) ?? {};
    const isBlocked = portState !== null && portState !== FORWARDING && sinceNs <= fromNs;
    return isBlocked ? { seen: 1, hit: 0 } : null;
  };
};
