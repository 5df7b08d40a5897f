import { faultName } from '../fault/fault-name.ts';
import type { Plan, PlannedStep } from '../plan/plan.ts';

/**
 * A pinned plan without some steps (`cut`) or faults of steps (`cut#1`). A step that is left out keeps its edges and does nothing
 * at them: windows of checks are made of those.
 */
export function leaveOut(plan: Plan, names: readonly string[]): Plan {
  const left = new Set(names);
  const steps = plan.steps.map((step) =>
    left.has(step.id) ? emptied(step) : withoutFaults(step, left),
  );
  return { ...plan, steps };
}

function emptied({ id, position, startNs, endNs, active }: PlannedStep): PlannedStep {
  return { id, position, startNs, endNs, active, faults: [], describe: 'left out' };
}

function withoutFaults(step: PlannedStep, left: ReadonlySet<string>): PlannedStep {
  const stays = (_: unknown, index: number): boolean => !left.has(faultName(step, index));
  if (step.faults.every(stays)) return step;
  const describeEach = (step.describeEach ?? step.faults.map(({ kind }) => kind)).filter(stays);
  return {
    ...step,
    faults: step.faults.filter(stays),
    describeEach,
    describe: describeEach.join('; '),
  };
}
