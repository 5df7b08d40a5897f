import { z } from 'zod';
import { macBytes, readMac } from '../../mac-address.ts';
import { formatQuantity } from '../../scenario/units.ts';
import type { AskedDose, CraftedFrame, WireDirection, WireWant } from '../../want/want.ts';

/** Frames that a fault says over and over, all alike. */
export interface Repeated {
  readonly frames: readonly CraftedFrame[];
  readonly everyNs: number;
}

/** Of a host or switch that is not there; unlike a storm's its frames are not counted as such. */
export const ROGUE_MAC = '02:ca:06:00:00:01';

export function sendWant(
  { frames, everyNs }: Repeated,
  { link, direction }: WireDirection,
  fault: string,
): WireWant {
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

export function sentDose(everyNs: number): readonly AskedDose[] {
  return [{ quantity: 'sent', perSecond: 1e9 / everyNs }];
}

export function everyText(everyNs: number): string {
  return `every ${formatQuantity({ dimension: 'duration', value: everyNs })}`;
}

/** A MAC address to send from in any usual spelling; readMac gives the one that frames and reports have. */
export function senderMac(): z.ZodType<string, string> {
  return z
    .string()
    .refine(
      (text) => readMac(text) !== undefined,
      'expected a MAC address such as 02:ca:06:00:00:01',
    )
    .refine(
      (text) => !isGroup(text),
      'a multicast or broadcast MAC address cannot be a source address',
    );
}

function isGroup(text: string): boolean {
  const mac = readMac(text);
  return mac !== undefined && ((macBytes(mac)[0] ?? 0) & 1) === 1;
}
