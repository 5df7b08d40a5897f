import type { Topology } from '../../model/topology/topology.ts';
import { findProbeKind } from '../probe/registry.ts';
import type { DerivedSignalSpec } from './derived-signals.ts';
import type { SignalSpec, WatchKind } from './observer.ts';
import { findObserverKind } from './registry.ts';
import { eventSignal } from './signal-builder.ts';

/** The parts of a plan that determine its signals. A `Plan` has this shape. */
export interface SignalProducers {
  readonly topology: Topology;
  readonly observers: readonly SignalProducer[];
  readonly probes: readonly SignalProducer[];
  readonly steps?: readonly GuardedStep[];
}

/** A timeline step that may have a guard, which is a condition that ends the step early. */
export interface GuardedStep {
  readonly id: string;
  readonly guard?: { readonly name: string };
}

/** An observer or probe in a scenario. */
export interface SignalProducer {
  readonly id: string;
  readonly kind: string;
  /** Validated by the kind's schema, in canonical units. */
  readonly params: unknown;
  /** The signals that an observer's `derived` key defines, or the `ok` signal of a probe with several receivers. */
  readonly derived?: readonly DerivedSignalSpec[];
}

/** Returns all signals of a scenario in the scenario's order, observers first. They are known before the run starts. */
export function listSignals(producers: SignalProducers): readonly SignalSpec[] {
  const { topology, steps = [] } = producers;
  const ofWatches = listWatches(producers).flatMap(({ id, params, derived = [], watchKind }) => [
    ...(watchKind?.signals(id, params, topology) ?? []),
    ...derived,
  ]);
  return [...ofWatches, ...buildGuardSignals(steps)];
}

/** An observer or probe of a plan, with the plug-in that defines it. */
interface PlanWatch extends SignalProducer {
  /** Undefined if this version of chaos does not have the plug-in that a stored plan names. */
  readonly watchKind: WatchKind<unknown> | undefined;
}

/** Returns the observers of a plan, followed by its probes. */
export function listWatches({
  observers,
  probes,
}: Pick<SignalProducers, 'observers' | 'probes'>): readonly PlanWatch[] {
  return [
    ...observers.map((observer) => ({ ...observer, watchKind: findObserverKind(observer.kind) })),
    ...probes.map((probe) => ({ ...probe, watchKind: findProbeKind(probe.kind) })),
  ];
}

/** Returns one `guard.<name>` signal per guard, even if its step is repeated. */
export function buildGuardSignals(steps: readonly GuardedStep[]): readonly SignalSpec[] {
  const names = new Map(steps.flatMap(({ id, guard }) => (guard ? [[guard.name, id] as const] : [])));
  // A guard trips on the link namespace's timer, so it has the resolution of an event.
  return [...names].map(([name, id]) => eventSignal.boolean(`guard.${name}`, `the guard of step ${id} has tripped`));
}
