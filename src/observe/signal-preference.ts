/**
 * Which values of a signal are better. `chaos gate` derives the direction of a measure from it.
 *
 * - 'lower', 'higher': for numbers that are never negative, and for booleans, where true is higher than false.
 * - 'one': exactly one is right, such as the number of masters.
 * - `{ good }`: these states are good and all others are bad. `{ bad }`: these are bad, and the others depend on the scenario.
 * - 'depends': only the scenario can say, such as which router holds an address.
 */
export type SignalPreference =
  | 'lower'
  | 'higher'
  | 'one'
  | 'depends'
  | { readonly good: readonly string[] }
  | { readonly bad: readonly string[] };

/** The directions of a kind's signals, by `signalName`. */
export type SignalPreferences = Readonly<Record<string, SignalPreference>>;

/** 'gw.holds["fw-a"]' -> 'holds', 'tree.sw-a.root-port' -> 'root-port' */
export function getSignalName(path: string): string {
  return /([^.[]*)(?:\[.*)?$/su.exec(path)?.[1] ?? path;
}
