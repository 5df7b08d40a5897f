import { UnsupportedStateError } from '../unknown-reasons.ts';

/**
 * Translates a state name from a daemon's table. Log lines need no such validation, because the table is read after
 * each of them.
 * @throws Unsupported for a name that is not in `states`
 */
export function parseNeighborState<State>(
  states: Readonly<Record<string, State>>,
  name: string,
  protocol: string,
): State {
  if (!Object.hasOwn(states, name)) {
    throw new UnsupportedStateError(`reports the unknown ${protocol} state '${name}'`);
  }
  return states[name]!;
}
