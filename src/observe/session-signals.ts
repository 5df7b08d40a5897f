import { ROUTING_RESOLUTION_NS } from './time-resolution.ts';
import type { SignalSpec } from './observer.ts';
import { instancePath } from './signal-path.ts';

/** The common fields of a signal that has no unit and is derived from a routing daemon's log. */
export const ROUTING_LOG_SIGNAL: Pick<SignalSpec, 'resolutionNs' | 'unit'> = {
  resolutionNs: ROUTING_RESOLUTION_NS,
  unit: '',
};

/** Returns the signals that a `SessionReducer` sets for every pair of routers. */
export function buildSessionPairSignals(
  id: string,
  [from, to]: readonly [string, string],
  noun: 'session' | 'adjacency',
  states: readonly string[],
): readonly SignalSpec[] {
  return [
    {
      ...ROUTING_LOG_SIGNAL,
      path: instancePath(`${id}.state`, from, to),
      valueType: 'state',
      states,
      about: `state of the ${noun} with ${to}, as ${from} reports it`,
    },
    {
      ...ROUTING_LOG_SIGNAL,
      path: instancePath(`${id}.flaps`, from, to),
      valueType: 'count',
      unit: 'flaps',
      about: `number of times that ${from} lost its ${noun} with ${to}, since the lab was ready`,
    },
  ];
}
