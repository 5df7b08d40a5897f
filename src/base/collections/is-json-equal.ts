/** Compares two values as JSON text. The order of keys matters, and keys with an undefined value do not. */
export function isJsonEqual(a: unknown, b: unknown): boolean {
  return JSON.stringify(a) === JSON.stringify(b);
}
