import { addressBytes } from '../../../net/ip-address.ts';
import type { CraftedFrame } from '../../../desired-state/desired-effect.ts';
import { macToBytes } from '../../../net/mac-address.ts';
import { ETHER_TYPE, buildEthernetFrame, encodeU16BE } from './ethernet.ts';

/** RFC 826: Ethernet, IPv4, lengths 6 and 4 */
const HEADER = Buffer.of(0, 1, 8, 0, 6, 4);
const BROADCAST = 'ff:ff:ff:ff:ff:ff';

export interface ArpFrameFields {
  readonly operation: 'request' | 'reply';
  readonly senderMac: string;
  readonly senderIp: string;
  readonly targetIp: string;
  /** length of the frame; the rest is padding */
  readonly bytes?: number;
}

/** A broadcast ARP frame; with equal addresses an announcement (RFC 5227 2.3, gratuitous ARP). */
export function buildArpFrame({
  operation,
  senderMac,
  senderIp,
  targetIp,
  bytes,
}: ArpFrameFields): CraftedFrame {
  const payload = Buffer.concat([
    HEADER,
    encodeU16BE(operation === 'request' ? 1 : 2),
    macToBytes(senderMac),
    addressBytes(senderIp),
    // whom a request asks is not known; a gratuitous reply says its own address (RFC 5227 does not use it)
    operation === 'request' ? Buffer.alloc(6) : macToBytes(senderMac),
    addressBytes(targetIp),
  ]);
  return buildEthernetFrame(BROADCAST, senderMac, ETHER_TYPE.arp, payload, bytes);
}
