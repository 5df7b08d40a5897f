import { MIN_ETHERNET_FRAME_BYTES } from '../../../base/net/protocol-numbers.ts';
import { macToBytes } from '../../../base/net/mac-address.ts';
import type { CraftedFrame } from '../desired-effect.ts';

/** Helpers that build the frames that faults send. All fields are big-endian. */

/** A frame with a 1500-byte payload, without VLAN tag and frame check sequence. */
export const MAX_ETHERNET_FRAME_BYTES = 1514;
export const BROADCAST_MAC = 'ff:ff:ff:ff:ff:ff';

export function encodeU16BE(value: number): Buffer {
  return Buffer.of((value >>> 8) & 0xff, value & 0xff);
}

/** Builds an Ethernet frame. A `typeOrLength` of 1500 or less is an 802.3 length, and a larger one is an EtherType. */
export function buildEthernetFrame(
  destination: string,
  source: string,
  typeOrLength: number,
  payload: Buffer,
  bytes: number = MIN_ETHERNET_FRAME_BYTES,
): CraftedFrame {
  const frame = Buffer.concat([macToBytes(destination), macToBytes(source), encodeU16BE(typeOrLength), payload]);
  return { hex: frame.toString('hex'), bytes: Math.max(bytes, frame.length, MIN_ETHERNET_FRAME_BYTES) };
}
