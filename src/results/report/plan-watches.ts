import type { WatchKind } from '../../plugins/observe/observer.ts';
import { findObserverKind } from '../../plugins/observe/registry.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { findProbeKind } from '../../plugins/probe/registry.ts';

/** An observer or probe of a plan, with the plug-in that defines it. */
interface PlanWatch {
  readonly id: string;
  readonly params: unknown;
  /** Undefined if this version of chaos does not have the plug-in that a stored plan names. */
  readonly watchKind: WatchKind<unknown> | undefined;
}

/** Returns the observers of a plan, followed by its probes. */
export function listWatches({ observers, probes }: Pick<Plan, 'observers' | 'probes'>): readonly PlanWatch[] {
  return [
    ...observers.map(({ id, kind, params }) => ({ id, params, watchKind: findObserverKind(kind) })),
    ...probes.map(({ id, kind, params }) => ({ id, params, watchKind: findProbeKind(kind) })),
  ];
}
