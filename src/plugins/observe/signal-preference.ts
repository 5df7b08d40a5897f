import { getOwn } from '../../base/collections/maps.ts';

/**
 * Which values of a signal are better. `chaos gate` uses it to decide whether a change in a measurement is a
 * regression.
 * - 'lower', 'higher': for numbers that are never negative, and for booleans, where true is higher than false.
 * - 'one': the correct value is exactly 1, as for the number of masters.
 * - `{ good }`: these states are good and all others are bad.
 * - `{ bad }`: these states are bad, and the others depend on the scenario.
 * - 'depends': it depends on the scenario, as for the router that holds an address.
 */
export type SignalPreference =
  'lower' | 'higher' | 'one' | 'depends' | { readonly good: readonly string[] } | { readonly bad: readonly string[] };

/** The preferences for a kind's signals, keyed by `getSignalName`. */
export type SignalPreferences = Readonly<Record<string, SignalPreference>>;

/** Returns the preference for a signal of a kind with these parameters, or undefined if the kind declares none. */
export function findPreference<P>(
  kind: { readonly preferences: SignalPreferences; getPreferences?(params: P): SignalPreferences },
  params: P,
  path: string,
): SignalPreference | undefined {
  return getOwn({ ...kind.preferences, ...kind.getPreferences?.(params) }, getSignalName(path));
}

/** Returns the name part of a path: 'holds' for 'gw.holds["fw-a"]', and 'root-port' for 'tree.sw-a.root-port'. */
export function getSignalName(path: string): string {
  return /([^.[]*)(?:\[.*)?$/su.exec(path)?.[1] ?? path;
}
