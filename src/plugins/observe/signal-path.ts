import { getSignalName } from './signal-preference.ts';

/** Returns the path of one instance of a signal in scenario syntax, such as `tree.state["sw-a","eth3"]`. */
export function instancePath(path: string, ...keys: readonly string[]): string {
  return `${path}[${keys.map((key) => `"${key}"`).join(',')}]`;
}

/** Splits `tree.state["sw-a","eth3"]` into the name 'state' and the keys 'sw-a' and 'eth3'. */
export function splitSignalPath(path: string): readonly [name: string, ...keys: string[]] {
  return [getSignalName(path), ...[...path.matchAll(/"([^"]*)"/gu)].map(([, key]) => key!)];
}
