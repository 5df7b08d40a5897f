import type { PlannedReached } from '../../../experiment/plan/plan.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { withOpenTotals } from '../bounds/ledger-totals.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { readTruth } from '../bounds/truth.ts';
import type { CheckContext } from '../check-context.ts';
import type { ReachedResult } from '../result.ts';
import { findUnreliableSignal } from '../validity/ledger-problems.ts';
import { resolvePeriods } from '../window-periods.ts';

/**
 * Evaluates `reached: EXPR` for one run. The state is reached only if it was certainly observed in the window, and not
 * reached only if the whole window was observed and the run completed.
 */
export function evaluateReached(entry: PlannedReached, context: CheckContext): ReachedResult {
  const { name, text, expression, during } = entry;
  const window = resolvePeriods(during, expression, context);
  if (!window.found || findUnreliableSignal(getSignalPaths(expression), context) !== undefined)
    return toUnknownReached(entry);
  const lagNs = getSlowestNs(expression, context, (timing) => timing.lagNs);
  const log = withOpenTotals(getSignalPaths(expression), context) ?? context;
  let isRuledOut = context.times.reason === 'completed' && window.incompleteReason === undefined;
  for (const period of window.periods) {
    const { must, may } = readTruth(expression, true, period, log);
    // A probe's `ok` can still describe the time before the window.
    const first = must.find(({ fromNs, toNs }) => fromNs > period.fromNs || toNs - fromNs >= lagNs);
    if (first !== undefined) return { name, condition: text, outcome: 'reached', atNs: first.fromNs };
    if (may.length > 0) isRuledOut = false;
  }
  return isRuledOut ? { name, condition: text, outcome: 'not-reached', atNs: null } : toUnknownReached(entry);
}

export function toUnknownReached({ name, text }: PlannedReached): ReachedResult {
  return { name, condition: text, outcome: 'unknown', atNs: null };
}
