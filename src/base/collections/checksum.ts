import { hashText } from './hash-text.ts';

/** Settings may contain secrets, so reports have only their checksum. The order of keys does not matter. */
export function toChecksum(settings: unknown): string {
  const sortKeys = (_: string, value: unknown): unknown =>
    typeof value !== 'object' || value === null || Array.isArray(value)
      ? value
      : Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
  return hashText(JSON.stringify(settings, sortKeys)).toString(16);
}
