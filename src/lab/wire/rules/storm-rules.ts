import { STORM_MAC_PREFIX } from '../../../model/desired-state/desired-effect.ts';

export const STORM_FRAME_MATCH: string = `ether saddr & ff:ff:ff:00:00:00 == ${STORM_MAC_PREFIX}:00:00:00`;

/** In a node of an existing lab, every outgoing storm frame jumps to this chain. It is empty until a storm is aborted. */
export const NODE_STORM_CHAIN = 'storm';

/** Returns the name of the counter for the storm frames that enter a wire at this device. */
export function stormCounterName(device: string): string {
  return `in_${device}`;
}
