import { formatFaultName } from '../../../plugins/fault/fault-name.ts';
import { getPossibleTargets, mergeTargets, type PlannedFault } from '../../../plugins/fault/planned-fault.ts';
import type { DesiredEffect } from '../../../model/desired-state/desired-effect.ts';
import { findFaultConflict } from '../../../model/desired-state/conflicts.ts';
import { iterateActiveSteps, findConcurrentSets, type StepContainer } from './concurrent-steps.ts';
import type { PlannedStep } from '../plan.ts';
import type { PlanContext } from '../plan-context.ts';
import type { PluginKinds } from '../kinds.ts';
import { isNamedBySignal, listPossibleFaults } from '../target/resolve-roles.ts';
import { getOverlapHint, getStepName } from './step-hints.ts';

/** A step with the effects that can conflict: impairments (netem has limits) and all effects on the links of a move. */
interface StepImpairments extends StepContainer {
  readonly impairments: readonly DesiredEffect[];
}

/** Reports incompatible faults that are active at the same time, whether they belong to one step or several. */
export function reportFaultConflicts(context: PlanContext, steps: readonly PlannedStep[]): void {
  const stepEffects = steps.map((step) => ({
    step,
    effects: getStepEffects(context.kinds.faults, withAllChoices(context, step)),
  }));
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

/** Returns the impairments that a step's faults may request from netem or from equivalent rules. */
export function getStepImpairments(context: PlanContext, { id, faults }: PlannedStep): readonly DesiredEffect[] {
  const possible = faults.flatMap((fault) => listPossibleFaults(fault, context.kinds.faults[fault.kind], context));
  return getStepEffects(context.kinds.faults, { id, faults: possible }).filter((desired) => desired.kind === 'impair');
}

/** A signal may select any of its choices. Other targets by role are left to the engine, which knows the selected ones. */
function withAllChoices({ kinds }: PlanContext, { id, faults }: PlannedStep): Pick<PlannedStep, 'id' | 'faults'> {
  const addChoices = (fault: PlannedFault): PlannedFault =>
    isNamedBySignal(fault, kinds.faults[fault.kind])
      ? { ...fault, target: mergeTargets(getPossibleTargets(fault)) }
      : fault;
  return { id, faults: faults.map(addChoices) };
}

export function getStepEffects(
  kinds: PluginKinds['faults'],
  step: Pick<PlannedStep, 'id' | 'faults'>,
): readonly DesiredEffect[] {
  return step.faults.flatMap(({ kind, params, target }, index) => {
    const name = formatFaultName(step, index);
    return target.directions.flatMap((direction) => kinds[kind]?.getDesiredEffects?.(params, direction, name) ?? []);
  });
}
