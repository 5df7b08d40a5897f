import { z } from 'zod';
import { macToBytes, normalizeMac } from '../../../base/net/mac-address.ts';
import { formatDuration } from '../../../input/scenario/units.ts';
import type {
  ExpectedEffect,
  CraftedFrame,
  WireDirection,
  DesiredEffect,
} from '../../../model/desired-state/desired-effect.ts';

/**
 * The default MAC address of a simulated rogue host or switch. Frames from this address are not counted as storm
 * frames.
 */
export const ROGUE_MAC = '02:ca:06:00:00:01';

/** Returns the effect that sends the frames repeatedly on one link direction, with `everyNs` between two frames. */
export function sendEffect(
  frames: readonly CraftedFrame[],
  everyNs: number,
  { link, direction }: WireDirection,
  fault: string,
): DesiredEffect {
  return { kind: 'send', link, direction, fault, frames, perSecond: 1e9 / everyNs, countAt: null, mostAmplified: null };
}

export function expectedSendRate(everyNs: number): readonly ExpectedEffect[] {
  return [{ quantity: 'sent', perSecond: 1e9 / everyNs }];
}

export function formatSendInterval(everyNs: number): string {
  return `every ${formatDuration(everyNs)}`;
}

/**
 * Accepts a unicast MAC address in any common notation. `normalizeMac` converts it to the notation of frames and reports.
 */
export function senderMacSchema(): z.ZodType<string, string> {
  return z
    .string()
    .refine((text) => normalizeMac(text) !== undefined, 'expected a MAC address such as 02:ca:06:00:00:01')
    .refine((text) => !isGroupAddress(text), 'a multicast or broadcast MAC address cannot be a source address');
}

function isGroupAddress(text: string): boolean {
  const mac = normalizeMac(text);
  return mac !== undefined && ((macToBytes(mac)[0] ?? 0) & 1) === 1;
}
