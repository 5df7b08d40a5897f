import type { Topology } from '../lab/topology.ts';
import { allKinds } from '../plan/kinds.ts';
import { makePlan as makeInternalPlan, type MakePlanOptions } from '../plan/make-plan.ts';
import type { Plan } from '../plan/plan.ts';
import type { Scenario } from '../scenario/read-scenario.ts';
import { fromPublicKinds, type PublicKinds } from './kinds.ts';

export interface PlanOptions extends Omit<MakePlanOptions, 'kinds'> {
  /** Defaults to all plug-ins. */
  readonly kinds?: PublicKinds;
}

/**
 * Resolves a scenario against a lab. Read the lab with `labEnvironment(scenario, set)` first.
 * @throws ChaosError 'invalid' with all problems, 'not-yet' for valid but unsupported features, or 'usage' for invalid
 * options
 */
export function makePlan(scenario: Scenario, topology: Topology, options: PlanOptions): Plan {
  const kinds = options.kinds === undefined ? allKinds : fromPublicKinds(options.kinds);
  return makeInternalPlan(scenario, topology, { ...options, kinds });
}
