/** Computes the Internet checksum (RFC 1071). */
export function internetChecksum(...parts: readonly Uint8Array[]): number {
  const bytes = Buffer.concat(parts);
  return ~onesComplementSum(bytes, 0, bytes.length) & 0xffff;
}

/** Returns the uncomplemented sum of the 16-bit words in a range. It is 0xffff if the range has a valid checksum. */
export function onesComplementSum(bytes: Uint8Array, from: number, to: number, start = 0): number {
  let sum = start;
  for (let offset = from; offset < to; offset += 2) {
    sum += ((bytes[offset] ?? 0) << 8) | (offset + 1 < to ? (bytes[offset + 1] ?? 0) : 0);
  }
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16);
  return sum;
}
