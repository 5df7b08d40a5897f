import { routingSignal } from './signal-builder.ts';
import type { SignalSpec } from './observer.ts';
import { instancePath } from './signal-path.ts';
import type { RouterPair } from './topology-queries.ts';

/** `none` is another name for the state `down` of a neighbor. Runs that were stored earlier have it as a value. */
export const NEIGHBOR_DOWN_ALIASES = { down: ['none'], none: ['down'] } as const;

/** Returns the signals that a `SessionReducer` sets for every pair of routers. */
export function buildSessionPairSignals(
  id: string,
  [from, to]: RouterPair,
  noun: 'session' | 'adjacency',
  states: readonly string[],
  aliases: SignalSpec['aliases'],
): readonly SignalSpec[] {
  return [
    routingSignal.state(
      instancePath(`${id}.state`, from, to),
      states,
      `state of the ${noun} with ${to}, as ${from} reports it`,
      aliases,
    ),
    routingSignal.count(
      instancePath(`${id}.flaps`, from, to),
      'flaps',
      `number of times that ${from} lost its ${noun} with ${to}, since the lab was ready`,
    ),
  ];
}
