import { createHash } from 'node:crypto';

/**
 * Returns the MAC address of a link endpoint: containerlab's OUI aa:c1:ab and three bytes of the SHA-256 of
 * `node:interface`. It must be the same in every run, because STP roots and VRRP ties depend on it.
 */
export function deriveMac(node: string, interfaceName: string): string {
  const digest = createHash('sha256').update(`${node}:${interfaceName}`).digest();
  return ['aa', 'c1', 'ab', ...[...digest.subarray(0, 3)].map(toHex)].join(':');
}

function toHex(byte: number): string {
  return byte.toString(16).padStart(2, '0');
}
