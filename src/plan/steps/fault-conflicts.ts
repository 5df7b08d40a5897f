import { formatFaultName } from '../../fault/fault-name.ts';
import type { DesiredEffect } from '../../desired-state/desired-effect.ts';
import { findFaultConflict } from '../../desired-state/conflicts.ts';
import { iterateActiveSteps, findConcurrentSets, type StepContainer } from './concurrent-steps.ts';
import type { PlannedStep } from '../plan.ts';
import type { PlanContext } from '../plan-context.ts';
import { getOverlapHint, getStepName } from './step-hints.ts';

/** A step with the effects that can conflict: impairments (netem has limits) and all effects on the links of a move. */
interface StepImpairments extends StepContainer {
  readonly impairments: readonly DesiredEffect[];
}

/** Reports incompatible faults that are active at the same time, whether they belong to one step or several. */
export function reportFaultConflicts(context: PlanContext, steps: readonly PlannedStep[]): void {
  const stepEffects = steps.map((step) => ({ step, effects: getStepEffects(context, step) }));
  const redirectedLinks = new Set(
    stepEffects.flatMap(({ effects }) => effects.filter(({ kind }) => kind === 'redirect').map(({ link }) => link)),
  );
  const canConflict = ({ kind, link }: DesiredEffect): boolean => kind === 'impair' || redirectedLinks.has(link);
  const impairingSteps: StepImpairments[] = stepEffects
    .map(({ step, effects }) => ({ step, impairments: effects.filter(canConflict) }))
    .filter(({ impairments }) => impairments.length > 0);
  const reported = new Set<string>();
  const visited = new Set<string>();
  for (const candidates of iterateActiveSteps(impairingSteps)) {
    // A flapping fault produces the same set of steps many times.
    const key = candidates.map(({ step }) => step.id).join('\0');
    if (visited.has(key)) continue;
    visited.add(key);
    for (const concurrent of findConcurrentSets(candidates)) reportConflicts(context, reported, concurrent);
  }
}

/** Reports one minimal conflict at a time, until the remaining steps are compatible. */
function reportConflicts(context: PlanContext, reported: Set<string>, concurrent: readonly StepImpairments[]): void {
  for (let rest = concurrent; ;) {
    const subset = findMinimalConflict(rest);
    const last = subset.at(-1);
    if (last === undefined) return;
    reportConflict(context, reported, subset);
    rest = rest.filter((item) => item !== last);
  }
}

/** Returns a conflicting subset from which no step can be removed, or an empty list if all steps are compatible. */
function findMinimalConflict(concurrent: readonly StepImpairments[]): readonly StepImpairments[] {
  if (getConflictReason(concurrent) === undefined) return [];
  let subset = concurrent;
  for (const item of concurrent.toReversed()) {
    const withoutItem = subset.filter((other) => other !== item);
    if (getConflictReason(withoutItem) !== undefined) subset = withoutItem;
  }
  return subset;
}

function getConflictReason(concurrent: readonly StepImpairments[]): string | undefined {
  return findFaultConflict(concurrent.flatMap(({ impairments }) => impairments))?.message;
}

function reportConflict(context: PlanContext, reported: Set<string>, subset: readonly StepImpairments[]): void {
  const { problems, scenario } = context;
  // Repetitions of a step share one position in the file, so they get one message.
  const key = subset.map(({ step }) => getStepName(step.id)).join(' ');
  const steps = subset.map(({ step }) => step);
  const last = steps.at(-1);
  if (reported.has(key) || last === undefined) return;
  reported.add(key);
  const others = steps.slice(0, -1).map(({ id, position: { line, column } }) => {
    return `'${id}' (${scenario.file}:${line}:${column})`;
  });
  const subject =
    others.length === 0 ? `the faults of step '${last.id}'` : `steps ${others.join(', ')} and '${last.id}'`;
  const reason = getConflictReason(subset) ?? '';
  problems.addAt(last.position, `${subject} cannot be active at the same time: ${reason}`, {
    hint: getOverlapHint(context, steps),
  });
}

/** Returns the impairments that a step's faults request from netem or from equivalent rules. */
export function getStepImpairments(context: PlanContext, step: PlannedStep): readonly DesiredEffect[] {
  return getStepEffects(context, step).filter((desired) => desired.kind === 'impair');
}

function getStepEffects({ kinds }: PlanContext, step: PlannedStep): readonly DesiredEffect[] {
  return step.faults.flatMap((fault, index) => {
    const kind = kinds.faults[fault.kind];
    if (kind === undefined) return [];
    const name = formatFaultName(step, index);
    // A signal may select any of the choices.
    const liveDirections = Object.values(fault.live?.choices ?? {}).flatMap(({ directions }) => directions);
    return [...fault.target.directions, ...liveDirections].flatMap(
      (direction) => kind.getDesiredEffects?.(fault.params, direction, name) ?? [],
    );
  });
}
