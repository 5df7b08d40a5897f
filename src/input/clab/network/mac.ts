import { createHash } from 'node:crypto';
import { formatMac } from '../../../base/net/mac-address.ts';

/**
 * Returns the MAC address of a link endpoint: containerlab's OUI aa:c1:ab and three bytes of the SHA-256 of
 * `node:interface`. It must be the same in every run, because STP roots and VRRP ties depend on it.
 */
export function deriveMac(node: string, interfaceName: string): string {
  const digest = createHash('sha256').update(`${node}:${interfaceName}`).digest();
  return `aa:c1:ab:${formatMac(digest.subarray(0, 3))}`;
}
