import { createHash, type Hash } from 'node:crypto';

/** Returns the first 16 hex digits of the SHA-256 of the data. */
export function shortChecksum(data: string | Buffer): string {
  return toShortHex(createHash('sha256').update(data));
}

/** Finishes a hash, and returns its first 16 hex digits. */
export function toShortHex(hash: Hash): string {
  return hash.digest('hex').slice(0, 16);
}
