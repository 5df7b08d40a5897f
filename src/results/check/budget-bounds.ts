import { maxOf, minOf } from '../../base/collections/lists.ts';
import { toBounds } from '../../input/scenario/expression/partial-value.ts';
import { getPossibleValues, isWidenedByWaits, type Estimate, type LimitDecision } from './limit.ts';
import type { BudgetUsage } from './result.ts';

/** Adds the possible values. Those of an inconclusive check match the doubt that its notes explain. */
export function withBounds(
  budget: readonly BudgetUsage[],
  estimates: ReadonlyMap<string, Estimate>,
  { outcome, doubts }: LimitDecision,
): readonly BudgetUsage[] {
  // A check has one estimate for each limit, in the same order.
  const named = [...estimates];
  return budget.map((usage, i) => {
    const [name, estimate] = named[i] ?? [];
    if (estimate === undefined) return usage;
    const range = toBounds(
      outcome === 'inconclusive' ? estimate.value : getPossibleValues(toDecidedEstimate(estimate)),
    );
    if (range === undefined || (outcome !== 'inconclusive' && range.min === range.max)) return usage;
    const [, doubt] = doubts.find(([each]) => each === name) ?? [];
    const widening = estimate.widenings.find((each) => each.doubt === doubt);
    const quantity = doubt?.type === 'samples' ? doubt.quantity : undefined;
    const ends = [
      range.min,
      range.max,
      ...(widening === undefined ? [] : [widening.to ?? Infinity]),
      ...(quantity === undefined ? [] : [quantity.low, quantity.high]),
    ];
    const [low, high] = [Math.max(0, minOf(ends)), maxOf(ends)];
    if (!Number.isFinite(low)) return usage;
    return {
      ...usage,
      bounds: [low, Number.isFinite(high) ? high : null],
      ...(isWidenedByWaits(estimate, usage.resolution) && { hasSlowAnswers: true }),
    };
  });
}

/** Leaves out the open ends, which the check has accepted. A slow answer cannot undo a failure, but can prolong it. */
function toDecidedEstimate({ value, widenings }: Estimate): Estimate {
  const finite = widenings.filter(({ to }) => Number.isFinite(to));
  return {
    value,
    widenings: finite.map((each) => (each.doubt.type === 'wait' ? { ...each, isPassOnly: false } : each)),
  };
}
