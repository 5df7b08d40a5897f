import type { Topology } from '../lab/topology.ts';
import { findProbeKind } from '../probe/registry.ts';
import type { SignalSpec } from './observer.ts';
import { observerKind } from './registry.ts';

/** What of a plan says which signals there are; a Plan is one of these. */
export interface SignalProducers {
  readonly topology: Topology;
  readonly observers: readonly SignalProducer[];
  readonly probes: readonly SignalProducer[];
  readonly steps?: readonly GuardedStep[];
}

export interface GuardedStep {
  readonly id: string;
  readonly guard?: { readonly name: string };
}

export interface SignalProducer {
  readonly id: string;
  readonly kind: string;
  /** checked by the kind's schema */
  readonly params: unknown;
}

/** Every signal of a scenario, observers first, in the scenario's order; known before anything runs. */
export function listSignals(producers: SignalProducers): readonly SignalSpec[] {
  const { topology, observers, probes, steps = [] } = producers;
  return [
    ...observers.flatMap(
      ({ id, kind, params }) => observerKind(kind)?.signals(id, params, topology) ?? [],
    ),
    ...probes.flatMap(
      ({ id, kind, params }) => findProbeKind(kind)?.signals(id, params, topology) ?? [],
    ),
    ...guardSignals(steps),
  ];
}

/** `guard.<name>` is one signal, however often its step is repeated. */
export function guardSignals(steps: readonly GuardedStep[]): readonly SignalSpec[] {
  const names = new Map(
    steps.flatMap(({ id, guard }) => (guard ? [[guard.name, id] as const] : [])),
  );
  return [...names].map(([name, id]) => ({
    path: `guard.${name}`,
    about: `the guard of step ${id} has tripped`,
    valueType: 'boolean',
    unit: '',
    // it trips at a moment of the room's own timer
    resolutionNs: 1_000_000,
  }));
}
