import { readIpv4Address, readMacAddress, readUint16Be } from './bytes.ts';
import type { ArpBody } from './frame.ts';

const ARP_BYTES = 28;
const ETHERNET_IPV4_HEADER = [0, 1, 8, 0, 6, 4] as const;

/**
 * Decodes ARP (RFC 826) for Ethernet and IPv4. A request or reply is gratuitous if its sender and target addresses are
 * equal (RFC 5227 3). `bytes` starts after the Ethernet header.
 */
export function decodeArp(bytes: Uint8Array): ArpBody | undefined {
  if (bytes.length < ARP_BYTES) return undefined;
  if (!ETHERNET_IPV4_HEADER.every((byte, i) => bytes[i] === byte)) return undefined;
  const opcode = readUint16Be(bytes, 6);
  if (opcode !== 1 && opcode !== 2) return undefined;
  const senderIp = readIpv4Address(bytes, 14);
  const targetIp = readIpv4Address(bytes, 24);
  const basicOperation = opcode === 1 ? 'request' : 'reply';
  return {
    protocol: 'arp',
    operation: senderIp === targetIp ? 'gratuitous' : basicOperation,
    senderMac: readMacAddress(bytes, 8),
    senderIp,
    targetIp,
  };
}
