import type { Topology } from '../model/topology/topology.ts';
import { describePlan as describeInternalPlan } from '../experiment/plan/describe/describe-plan.ts';
import { makePlan as makeInternalPlan, type MakePlanOptions } from '../experiment/plan/make-plan.ts';
import type { Plan } from '../experiment/plan/plan.ts';
import { scenarioJsonSchema as buildScenarioJsonSchema } from '../experiment/plan/scenario-json-schema.ts';
import type { Scenario } from '../input/scenario/read-scenario.ts';
import { createBoundFileReader } from '../orchestration/runner/bound/bound-files.ts';
import { listNodeServices } from '../orchestration/runner/check-faults.ts';

export type PlanOptions = Omit<MakePlanOptions, 'kinds' | 'listServices' | 'readBoundFiles'>;

/**
 * Resolves a scenario against a lab. Read the lab with `labEnvironment(scenario, set)` first.
 * @throws ChaosError 'invalid' with all problems, or 'usage' for invalid options
 */
export function makePlan(scenario: Scenario, topology: Topology, options: PlanOptions = { seed: 1 }): Plan {
  return makeInternalPlan(scenario, topology, {
    ...options,
    listServices: listNodeServices,
    readBoundFiles: createBoundFileReader,
  });
}

/** Describes a plan as `chaos plan` does: the steps, their times and their durations. */
export function describePlan(plan: Plan): string {
  return describeInternalPlan(plan);
}

/** Builds the JSON Schema (draft 2020-12) of a scenario file, for completion and validation in editors. */
export function scenarioJsonSchema(): Record<string, unknown> {
  return buildScenarioJsonSchema();
}
