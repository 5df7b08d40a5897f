import { replaceControlCharacters } from '../errors/chaos-error.ts';

/** Returns the value with all its strings made safe for printing. */
export function sanitizeStrings<T>(value: T): T {
  return isSanitized(value) ? value : (sanitize(value) as T);
}

/** This is almost always true, and avoids copying the long arrays of signal values. */
function isSanitized(value: unknown): boolean {
  if (typeof value === 'string') return replaceControlCharacters(value) === value;
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.every(isSanitized);
  return Object.entries(value).every(([key, item]) => isSanitized(key) && isSanitized(item));
}

function sanitize(value: unknown): unknown {
  // A Windows line break is a line break, not a control character.
  if (typeof value === 'string') return replaceControlCharacters(value.replaceAll('\r\n', '\n'));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sanitize);
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [replaceControlCharacters(key), sanitize(item)]),
  );
}
