import { type IpFamily, addressBytes, formatAddress, formatIpv4, getIpFamily, parseIpv4 } from './ip-address.ts';

/** Returns the network in canonical form: '10.0.0.0/24' for '10.0.0.7/24', and '10.0.0.7/32' for '10.0.0.7'. */
export function toNetworkPrefix(address: string, length: number = getPrefixLength(address)): string {
  const bytes = addressBytes(toHostAddress(address));
  for (const [i, byte] of bytes.entries()) {
    bytes[i] = byte & (0xff00 >> Math.min(8, Math.max(0, length - 8 * i)));
  }
  return `${formatAddress(bytes)}/${length}`;
}

/** Strips the prefix length or zone: '10.0.0.7/24' becomes '10.0.0.7', and 'fe80::1%eth1' becomes 'fe80::1'. */
export function toHostAddress(address: string): string {
  return address.replace(/[/%].*/, '');
}

/** True for '10.0.0.7/24', false for '10.0.0.0/24' and '10.0.0.7'. */
export function hasHostBits(prefix: string): boolean {
  return toNetworkPrefix(toHostAddress(prefix)) !== toNetworkPrefix(toHostAddress(toNetworkPrefix(prefix)));
}

export function isInPrefix(address: string, prefix: string): boolean {
  return toNetworkPrefix(address, getPrefixLength(prefix)) === prefix;
}

export function isHostPrefix(prefix: string): boolean {
  return getPrefixLength(prefix) === getPrefixLength(toHostAddress(prefix));
}

/**
 * Returns every prefix that contains the address or prefix, longest first, which is the order in which routes match.
 */
export function coveringPrefixes(address: string): readonly string[] {
  const longest = getPrefixLength(address);
  return Array.from({ length: longest + 1 }, (_, i) => toNetworkPrefix(address, longest - i));
}

export function getPrefixLength(address: string): number {
  return Number(address.split('/')[1] ?? (getIpFamily(address) === 'ipv4' ? 32 : 128));
}

/** Checks for an IPv4 or IPv6 address with a prefix length, such as '10.0.0.7/24'. */
export function isValidPrefix(text: string): boolean {
  const [, address = '', length] = /^([\da-f:.]+)\/(0|[1-9]\d*)$/iu.exec(text) ?? [];
  if (getIpFamily(address) === 'ipv6') return Number(length) <= 128 && URL.canParse(`http://[${address}]`);
  const number = parseIpv4(address);
  return number !== undefined && formatIpv4(number) === address && Number(length) <= 32;
}

/** Checks for an address without a prefix length or zone. */
export function isIpAddress(text: string, family: IpFamily = getIpFamily(text)): boolean {
  return getIpFamily(text) === family && isValidPrefix(`${text}/0`);
}

/** Returns an address as a number. A prefix length is ignored. */
export function addressToInteger(address: string): bigint {
  return BigInt(`0x${addressBytes(toHostAddress(address)).toString('hex')}`);
}

export function integerToAddress(integer: bigint, family: IpFamily): string {
  return formatAddress(Buffer.from(integer.toString(16).padStart(family === 'ipv4' ? 8 : 32, '0'), 'hex'));
}

/** Returns the number of addresses in a prefix. */
export function countAddresses(prefix: string): bigint {
  return 1n << BigInt(getPrefixLength(toHostAddress(prefix)) - getPrefixLength(prefix));
}

/** Returns '10.0.0.255' for '10.0.0.7/24'. IPv6 networks, /31 and /32 have no broadcast address. */
export function toBroadcastAddress(prefix: string): string | undefined {
  const [address, size] = [parseIpv4(toHostAddress(prefix)), 2 ** (32 - getPrefixLength(prefix))];
  return address === undefined || size <= 2 ? undefined : formatIpv4(address - (address % size) + size - 1);
}
