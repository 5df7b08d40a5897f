import { getSlowestNs, type SignalLog } from '../../results/check/bounds/signal-log.ts';
import type { CheckResult } from '../../results/check/result.ts';
import { maxOf } from '../../base/collections/lists.ts';
import type { Plan, PlannedCheck, WindowBoundary } from '../../experiment/plan/plan.ts';
import { findEarlierValues } from '../../input/scenario/expression/operands.ts';
import { NS_PER_S } from '../../input/scenario/units.ts';

const MIN_MARGIN_NS = 5 * NS_PER_S;

/**
 * Removes the steps of a pinned plan that start after its check is decided. They cannot have caused the failure, so
 * they need no trials, and the other trials end earlier. The recovery is at least as long as before.
 */
export function dropLateSteps(plan: Plan, { window }: Pick<CheckResult, 'window'>, log: SignalLog): Plan {
  const [check, otherCheck] = plan.checks;
  if (check === undefined || otherCheck !== undefined || window === null || plan.recovery.type !== 'time') return plan;
  // A ledger's signals are computed afterwards, from the whole run.
  if (plan.probes.some(({ kind }) => kind === 'ledger') || findEarlierValues(check.expression).length > 0) return plan;
  const anchorsNs = listBoundaries(check)?.map(({ of, edge }) =>
    of === 'ready' || (of === 'run' && edge === 'start') ? 0 : plan.steps.find(({ id }) => id === of)?.startNs,
  );
  if (anchorsNs?.every((ns) => ns !== undefined) !== true) return plan;
  // A signal shows the end of the window only later, and a fault can still drop the requests that are in flight.
  const delayNs = getSlowestNs(
    check.expression,
    log,
    ({ resolutionNs, lagNs, probe }) => 2 * resolutionNs + lagNs + (probe?.timeoutNs ?? 0),
  );
  const decidedNs = maxOf([window.toNs + delayNs + MIN_MARGIN_NS, ...anchorsNs]);
  const steps = plan.steps.filter(({ startNs }) => startNs <= decidedNs);
  // Without a step, no trial would confirm that the shorter run fails too.
  if (steps.length === plan.steps.length || steps.length === 0) return plan;
  const forNs = Math.max(plan.recovery.forNs, decidedNs - maxOf(steps.map(({ endNs }) => endNs)));
  return { ...plan, steps, recovery: { ...plan.recovery, forNs } };
}

/** Returns undefined for a check that can look beyond its window, such as `back`, which waits for the next fault. */
function listBoundaries(check: PlannedCheck): readonly WindowBoundary[] | undefined {
  if ('during' in check) return [check.during.from, check.during.to];
  return 'at' in check ? [check.at] : undefined;
}
