import { ETHER_TYPE } from '../../../base/net/protocol-numbers.ts';
import { addressBytes } from '../../../base/net/ip-address.ts';
import type { CraftedFrame } from '../desired-effect.ts';
import { macToBytes } from '../../../base/net/mac-address.ts';
import { BROADCAST_MAC, buildEthernetFrame, encodeU16BE } from './ethernet.ts';

/** RFC 826: Ethernet, IPv4, and address lengths 6 and 4. */
const HEADER = Buffer.of(0, 1, 8, 0, 6, 4);

export interface ArpFrameFields {
  readonly operation: 'request' | 'reply';
  readonly senderMac: string;
  readonly senderIp: string;
  readonly targetIp: string;
  /** The total frame length. The frame is padded to this size. */
  readonly bytes?: number;
}

/** Builds a broadcast ARP frame. With equal IP addresses, it is a gratuitous ARP (RFC 5227 2.3). */
export function buildArpFrame({ operation, senderMac, senderIp, targetIp, bytes }: ArpFrameFields): CraftedFrame {
  const payload = Buffer.concat([
    HEADER,
    encodeU16BE(operation === 'request' ? 1 : 2),
    macToBytes(senderMac),
    addressBytes(senderIp),
    // The target MAC address. It is zero in a request. A gratuitous reply repeats the sender's MAC address here; RFC
    // 5227 does not use the field.
    operation === 'request' ? Buffer.alloc(6) : macToBytes(senderMac),
    addressBytes(targetIp),
  ]);
  return buildEthernetFrame(BROADCAST_MAC, senderMac, ETHER_TYPE.arp, payload, bytes);
}
