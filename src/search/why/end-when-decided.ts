import { getSlowestNs, type SignalLog } from '../../results/check/bounds/signal-log.ts';
import type { CheckResult } from '../../results/check/result.ts';
import { maxOf } from '../../base/collections/lists.ts';
import type { Plan } from '../../experiment/plan/plan.ts';
import { findEarlierValues } from '../../input/scenario/expression/operands.ts';
import { NS_PER_S } from '../../input/scenario/units.ts';
import { listCheckTimes } from './check-times.ts';

const MIN_MARGIN_NS = 5 * NS_PER_S;

/**
 * Ends a pinned plan soon after its check is decided. The steps that start later cannot have caused the failure, so they
 * need no trials. The rest of the recovery cannot change the result either.
 */
export function endWhenDecided(plan: Plan, { window }: Pick<CheckResult, 'window'>, log: SignalLog): Plan {
  const [check, otherCheck] = plan.checks;
  if (check === undefined || otherCheck !== undefined || window === null || plan.recovery.type !== 'time') return plan;
  // A ledger's signals are computed afterwards, from the whole run.
  if (plan.probes.some(({ kind }) => kind === 'ledger') || findEarlierValues(check.expression).length > 0) return plan;
  // `back` and `eventually` look beyond their window, until the next fault.
  if (!('during' in check || 'at' in check)) return plan;
  const anchorsNs = listCheckTimes(check).map(({ of, edge }) =>
    of === 'ready' || (of === 'run' && edge === 'start') ? 0 : plan.steps.find(({ id }) => id === of)?.startNs,
  );
  if (!anchorsNs.every((ns) => ns !== undefined)) return plan;
  // A signal shows the end of the window only later, and a fault can still drop the requests that are in flight.
  const delayNs = getSlowestNs(
    check.expression,
    log,
    ({ resolutionNs, lagNs, probe }) => 2 * resolutionNs + lagNs + (probe?.timeoutNs ?? 0),
  );
  const decidedNs = maxOf([window.toNs + delayNs + MIN_MARGIN_NS, ...anchorsNs]);
  const steps = plan.steps.filter(({ startNs }) => startNs <= decidedNs);
  // Without a step, no trial would confirm that the shorter run fails too.
  if (steps.length === 0) return plan;
  const lastEndNs = maxOf(steps.map(({ endNs }) => endNs));
  const clearedNs = maxOf([lastEndNs, ...steps.flatMap(({ active }) => active.map(({ toNs }) => toNs))]);
  const forNs = Math.max(decidedNs, clearedNs + MIN_MARGIN_NS) - lastEndNs;
  const isShorter = steps.length < plan.steps.length || forNs < (plan.recovery.extendedNs ?? plan.recovery.forNs);
  return isShorter ? { ...plan, steps, recovery: { type: 'time', forNs } } : plan;
}
