import { canonicalAddress } from '../../../base/net/ip-address.ts';

/** Reads a big-endian field. As with all readers here, the caller must check that the field is within the buffer. */

export function readUint16Be(bytes: Uint8Array, offset: number): number {
  return ((bytes[offset] ?? 0) << 8) | (bytes[offset + 1] ?? 0);
}

export function readUint32Be(bytes: Uint8Array, offset: number): number {
  return readUint16Be(bytes, offset) * 0x1_0000 + readUint16Be(bytes, offset + 2);
}

/** Returns a string such as 'aa:c1:ab:00:00:01'. */
export function readMacAddress(bytes: Uint8Array, offset: number): string {
  return readHexString(bytes, offset, 6, ':');
}

export function readIpv4Address(bytes: Uint8Array, offset: number): string {
  return `${bytes[offset]!}.${bytes[offset + 1]!}.${bytes[offset + 2]!}.${bytes[offset + 3]!}`;
}

/** Returns the canonical form, such as 'fe80::1'. */
export function readIpv6Address(bytes: Uint8Array, offset: number): string {
  const groups = Array.from({ length: 8 }, (_, k) => readUint16Be(bytes, offset + 2 * k).toString(16));
  return canonicalAddress(groups.join(':'));
}

const HEX_BYTES = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, '0'));

export function readHexString(bytes: Uint8Array, offset: number, length: number, separator = ''): string {
  let text = '';
  for (let i = offset; i < offset + length; i += 1) {
    if (i > offset) text += separator;
    text += HEX_BYTES[bytes[i] ?? 0]!;
  }
  return text;
}
