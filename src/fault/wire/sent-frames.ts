import { z } from 'zod';
import { macToBytes, normalizeMac } from '../../net/mac-address.ts';
import { formatQuantity } from '../../scenario/units.ts';
import type {
  ExpectedEffect,
  CraftedFrame,
  WireDirection,
  DesiredEffect,
} from '../../desired-state/desired-effect.ts';

/** Frames that a fault says over and over, all alike. */
export interface RepeatedFrames {
  readonly frames: readonly CraftedFrame[];
  readonly everyNs: number;
}

/** Of a host or switch that is not there; unlike a storm's its frames are not counted as such. */
export const ROGUE_MAC = '02:ca:06:00:00:01';

export function toSendDesiredState(
  { frames, everyNs }: RepeatedFrames,
  { link, direction }: WireDirection,
  fault: string,
): DesiredEffect {
  const perSecond = 1e9 / everyNs;
  return {
    kind: 'send',
    link,
    direction,
    fault,
    frames,
    perSecond,
    countAt: null,
    mostAmplified: null,
  };
}

export function expectedSendRate(everyNs: number): readonly ExpectedEffect[] {
  return [{ quantity: 'sent', perSecond: 1e9 / everyNs }];
}

export function formatSendInterval(everyNs: number): string {
  return `every ${formatQuantity({ dimension: 'duration', value: everyNs })}`;
}

/** A MAC address to send from in any usual spelling; readMac gives the one that frames and reports have. */
export function senderMacSchema(): z.ZodType<string, string> {
  return z
    .string()
    .refine(
      (text) => normalizeMac(text) !== undefined,
      'expected a MAC address such as 02:ca:06:00:00:01',
    )
    .refine(
      (text) => !isGroupAddress(text),
      'a multicast or broadcast MAC address cannot be a source address',
    );
}

function isGroupAddress(text: string): boolean {
  const mac = normalizeMac(text);
  return mac !== undefined && ((macToBytes(mac)[0] ?? 0) & 1) === 1;
}
