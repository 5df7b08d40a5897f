/** The assumption "Retransmissions": a lost packet delays an answer, which is no outage. */
import { sumBy } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import { NS_PER_S } from '../../../input/scenario/units.ts';
import type { RunTimes } from '../log/run-times.ts';
import { getSignalValueAt } from '../log/signal-history.ts';
import { overlapsAny, totalNs, uniteSpans } from '../time-spans.ts';
import { BRIEF_LOSS_NS, getLongestRetransmissionNs, isPlausibleCount, ROUND_TRIPS_PER_REQUEST } from './assumptions.ts';
import { getPermanentLossRatio, getRoundTripLossRatio, hasAtMostLightRandomLoss } from './link-impairments.ts';
import type { Flow, RandomLoss, SignalLog, Wait } from './signal-log.ts';
import { faultKinds } from '../../../plugins/fault/registry.ts';

export function readRandomLoss(plan: Pick<Plan, 'topology' | 'steps'>, times: RunTimes): RandomLoss {
  const permanentRatio = getPermanentLossRatio(plan.topology);
  let maxRatio = permanentRatio;
  const lossy: TimeSpan[] = [];
  const others: TimeSpan[] = [];
  const disturbances: TimeSpan[] = [];
  for (const { id, faults } of plan.steps) {
    const step = times.steps.get(id);
    if (step === undefined) continue;
    if (faults.length > 0 && faults.every(hasAtMostLightRandomLoss)) {
      const ratio = sumBy(faults, getRoundTripLossRatio);
      maxRatio += ratio;
      if (ratio > 0) for (const period of step.active) lossy.push(period);
      continue;
    }
    const whole = { fromNs: step.startNs, toNs: (step.endNs ?? times.endNs) + BRIEF_LOSS_NS };
    others.push(whole);
    // Once traffic has moved to another path, a removed link, node or program delays no request.
    if (faults.length > 0 && faults.every(({ kind }) => faultKinds[kind]?.traits.impact === 'removal')) {
      for (const edgeNs of step.active.flatMap(({ fromNs, toNs }) => [fromNs, toNs]))
        disturbances.push({ fromNs: edgeNs, toNs: edgeNs + BRIEF_LOSS_NS });
    } else disturbances.push(whole);
  }
  const [lossyTimes, otherTimes, disturbedTimes] = [uniteSpans(lossy), uniteSpans(others), uniteSpans(disturbances)];
  const isLossy = (period: TimeSpan): boolean => permanentRatio > 0 || overlapsAny(lossyTimes, period);
  return {
    maxRatio,
    isOnlyFault: (period) => isLossy(period) && !overlapsAny(otherTimes, period),
    isOnlyDisturbance: (period) => isLossy(period) && !overlapsAny(disturbedTimes, period),
  };
}

/** Returns the waits that random loss does not explain. If there are far too many for that loss, it explains none. */
export function withoutRetransmissions(waits: readonly Wait[], flow: Flow, log: SignalLog): readonly Wait[] {
  const isExplained = (wait: Wait): boolean =>
    hasWorkedBefore(wait, flow) && (isUnderLossAlone(wait, log) || isOnBackupPath(wait, flow, log));
  const explained = new Set(waits.filter(isExplained));
  if (explained.size === 0) return waits;
  // Each request that waits needs its own lost packet, unless the requests share a connection.
  const lostCount = sumBy([...explained], (wait) =>
    flow.isSession ? 1 : Math.max(1, Math.round(totalNs([wait]) / flow.intervalNs)),
  );
  const requestCount = (flow.flowCount * flow.seconds.length * NS_PER_S) / flow.intervalNs;
  const expectedCount = log.randomLoss.maxRatio * ROUND_TRIPS_PER_REQUEST * requestCount;
  return isPlausibleCount(lostCount, expectedCount) ? waits.filter((wait) => !explained.has(wait)) : waits;
}

function isUnderLossAlone(wait: Wait, { randomLoss }: SignalLog): boolean {
  return wait.toNs - wait.fromNs < BRIEF_LOSS_NS && randomLoss.isOnlyFault(wait);
}

/** While a cut is active, only one retransmission is excused. */
function isOnBackupPath({ fromNs, toNs, latencyNs }: Wait, { intervalNs }: Flow, { randomLoss }: SignalLog): boolean {
  if (toNs - fromNs + latencyNs > getLongestRetransmissionNs(latencyNs)) return false;
  return randomLoss.isOnlyDisturbance({ fromNs, toNs: fromNs + latencyNs + intervalNs / 2 });
}

/** A wait after failed requests is the end of their outage. */
function hasWorkedBefore({ fromNs }: Wait, { succeeded }: Flow): boolean {
  return getSignalValueAt(succeeded, fromNs - 1) !== false;
}
