import { hasControlCharacters, replaceControlCharacters } from '../../base/errors/chaos-error.ts';

/**
 * Returns the value with the control characters in all its strings replaced, at any depth, so that it is safe to print.
 */
export function sanitizeStrings<T>(value: T): T {
  return isSanitized(value) ? value : (sanitize(value) as T);
}

/**
 * Returns true if no string needs a change. That is the usual case, and checking first avoids copying long arrays of
 * signal values.
 */
function isSanitized(value: unknown): boolean {
  if (typeof value === 'string') return !hasControlCharacters(value);
  if (typeof value !== 'object' || value === null) return true;
  if (Array.isArray(value)) return value.every((item) => typeof item === 'number' || isSanitized(item));
  return !Object.keys(value).some(hasControlCharacters) && Object.values(value).every(isSanitized);
}

function sanitize(value: unknown): unknown {
  // Convert CRLF to LF first, so that the CR is not replaced as a control character.
  if (typeof value === 'string') return replaceControlCharacters(value.replaceAll('\r\n', '\n'));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(sanitize);
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [replaceControlCharacters(key), sanitize(item)]),
  );
}
