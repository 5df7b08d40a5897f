import { formatFaultName } from '../../plugins/fault/fault-name.ts';
import type { Plan, PlannedStep } from '../../experiment/plan/plan.ts';

/**
 * Removes steps (`cut`) or single faults (`cut#1`) from a plan with fixed times. A removed step stays as a no-op with
 * the same start and end, because checks refer to these times. Unchanged steps stay identical, so that the runs can
 * share their past.
 * @param seedOffset changes only the randomness of the kernel and the daemons, because the faults keep their seed
 */
export function removeFaults(plan: Plan, names: readonly string[], seedOffset = 0): Plan {
  const removed = new Set(names);
  const steps = plan.steps.map((step) => {
    if (removed.has(step.id)) return toEmptyStep(step);
    const isKept = (_: unknown, index: number): boolean => !removed.has(formatFaultName(step, index));
    if (step.faults.every(isKept)) return seedOffset === 0 ? step : withFixedDraws(step, plan.seed);
    const describeEach = (step.describeEach ?? step.faults.map(({ kind }) => kind)).filter(isKept);
    const faults = withFixedDraws(step, plan.seed).faults.filter(isKept);
    return { ...step, faults, describeEach, describe: describeEach.join('; ') };
  });
  return { ...plan, steps, seed: Number(BigInt.asUintN(53, BigInt(plan.seed) + BigInt(seedOffset))) };
}

function toEmptyStep({ id, position, startNs, endNs, active }: PlannedStep): PlannedStep {
  return { id, position, startNs, endNs, active, faults: [], describe: 'left out' };
}

function withFixedDraws(step: PlannedStep, seed: number): PlannedStep {
  return { ...step, faults: step.faults.map((fault, index) => ({ drawnAs: { seed, index }, ...fault })) };
}
