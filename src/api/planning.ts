import type { Topology } from '../lab/topology.ts';
import { describePlan as describeInternalPlan } from '../plan/describe/describe-plan.ts';
import { makePlan as makeInternalPlan, type MakePlanOptions } from '../plan/make-plan.ts';
import type { Plan } from '../plan/plan.ts';
import { scenarioJsonSchema as buildScenarioJsonSchema } from '../plan/scenario-json-schema.ts';
import type { Scenario } from '../scenario/read-scenario.ts';
import { fromPublicKinds, type PublicKinds } from './kinds.ts';

export interface PlanOptions extends Omit<MakePlanOptions, 'kinds'> {
  /** Defaults to all plug-ins. */
  readonly kinds?: PublicKinds;
}

/**
 * Resolves a scenario against a lab. Read the lab with `labEnvironment(scenario, set)` first.
 * @throws ChaosError 'invalid' with all problems, or 'usage' for invalid options
 */
export function makePlan(scenario: Scenario, topology: Topology, options: PlanOptions = { seed: 1 }): Plan {
  return makeInternalPlan(scenario, topology, { ...options, kinds: fromPublicKinds(options.kinds) });
}

/** Describes a plan as `chaos plan` does: the steps, their times and their durations. */
export function describePlan(plan: Plan, kinds?: PublicKinds): string {
  return describeInternalPlan(plan, fromPublicKinds(kinds));
}

/** Builds the JSON Schema (draft 2020-12) of a scenario file, for completion and validation in editors. */
export function scenarioJsonSchema(kinds?: PublicKinds): Record<string, unknown> {
  return buildScenarioJsonSchema(fromPublicKinds(kinds));
}
