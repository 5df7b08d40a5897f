import { formatFaultName } from '../fault/fault-name.ts';
import type { Plan, PlannedStep } from '../plan/plan.ts';

/**
 * Removes steps (`cut`) or single faults (`cut#1`) from a plan with fixed times. A removed step stays as a no-op with
 * the same start and end, because checks refer to these times.
 */
export function removeFaults(plan: Plan, names: readonly string[]): Plan {
  const removed = new Set(names);
  const steps = plan.steps.map((step) => (removed.has(step.id) ? toEmptyStep(step) : withoutFaults(step, removed)));
  return { ...plan, steps };
}

function toEmptyStep({ id, position, startNs, endNs, active }: PlannedStep): PlannedStep {
  return { id, position, startNs, endNs, active, faults: [], describe: 'left out' };
}

function withoutFaults(step: PlannedStep, removed: ReadonlySet<string>): PlannedStep {
  const isKept = (_: unknown, index: number): boolean => !removed.has(formatFaultName(step, index));
  if (step.faults.every(isKept)) return step;
  const describeEach = (step.describeEach ?? step.faults.map(({ kind }) => kind)).filter(isKept);
  return { ...step, faults: step.faults.filter(isKept), describeEach, describe: describeEach.join('; ') };
}
