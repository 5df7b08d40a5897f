import { ROUTING_RESOLUTION_NS } from './time-resolution.ts';
import type { SignalSpec } from './observer.ts';
import { instancePath } from './signal-path.ts';

/** Of a signal without a unit that follows the log of a routing daemon. */
export const ROUTING_LOG_SIGNAL: Pick<SignalSpec, 'resolutionNs' | 'unit'> = {
  resolutionNs: ROUTING_RESOLUTION_NS,
  unit: '',
};

/** The signals that a SessionReducer sets for every pair of routers. */
export function sessionPairSignals(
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
