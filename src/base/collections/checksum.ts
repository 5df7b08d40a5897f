import { hashText } from './hash-text.ts';
import { isMap } from './is-map.ts';
import { compareText } from './lists.ts';

/** Returns JSON with sorted keys, so that {a, b} and {b, a} are equal. */
export function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, inner: unknown) =>
    isMap(inner) ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => compareText(a, b))) : inner,
  );
}

/** Settings may contain secrets, so reports have only their checksum. The order of keys does not matter. */
export function toChecksum(settings: unknown): string {
  return hashText(canonicalJson(settings)).toString(16);
}
