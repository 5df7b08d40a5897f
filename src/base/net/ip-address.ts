export type IpFamily = 'ipv4' | 'ipv6';

export function getIpFamily(address: string): IpFamily {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

/**
 * Returns the canonical form that the kernel's reports use. For IPv6 this follows RFC 5952: 'FD00:0::1' becomes
 * 'fd00::1'.
 */
export function canonicalAddress(address: string): string {
  if (getIpFamily(address) === 'ipv4') return address;
  return new URL(`http://[${address}]`).hostname.slice(1, -1);
}

/**
 * Returns an address in network byte order. Accepts '10.0.0.1', 'fe80::1' or '::ffff:10.0.0.1' (RFC 4291, section 2.2),
 * without a zone.
 */
export function addressBytes(address: string): Buffer {
  if (getIpFamily(address) === 'ipv4') return Buffer.from(address.split('.').map(Number));
  const [head = '', tail = ''] = address.split('::');
  const groupsToBytes = (text: string): Buffer => {
    const groups = text === '' ? [] : text.split(':');
    const groupToBytes = (group: string): Buffer =>
      group.includes('.') ? addressBytes(group) : Buffer.from(group.padStart(4, '0'), 'hex');
    return Buffer.concat(groups.map(groupToBytes));
  };
  const [first, last] = [groupsToBytes(head), groupsToBytes(tail)];
  return Buffer.concat([first, Buffer.alloc(16 - first.length - last.length), last]);
}

/** Returns the canonical form of an address of 4 or 16 bytes. */
export function formatAddress(bytes: Buffer): string {
  return bytes.length === 16 ? canonicalAddress(bytes.toString('hex').replace(/.{4}(?!$)/g, '$&:')) : bytes.join('.');
}

/** Returns an IPv4 address as a number, or undefined if the text is not an IPv4 address. */
export function parseIpv4(text: string): number | undefined {
  if (!/^\d{1,3}(?:\.\d{1,3}){3}$/u.test(text)) return undefined;
  const bytes = text.split('.').map(Number);
  if (bytes.some((byte) => byte > 255)) return undefined;
  return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

export function formatIpv4(address: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');
}

export const LIMITED_BROADCAST = '255.255.255.255';

/** Checks for an address in 224.0.0.0/4 or ff00::/8. */
export function isMulticast(address: string): boolean {
  return /^(?:(?:22[4-9]|23\d)\.|ff[\da-f]{2}:)/iu.test(address);
}

/** Checks for an IPv6 group whose scope is one interface or one link (RFC 4291, section 2.7). */
export function isLinkScopeGroup(address: string): boolean {
  return /^ff[\da-f][12]:/iu.test(address);
}

/** Checks for a source-specific multicast group, which is in 232.0.0.0/8 or ff3x::/32 (RFC 4607). */
export function isSourceSpecificGroup(address: string): boolean {
  return /^(?:232\.|ff3[\da-f]:0*:)/iu.test(address);
}
