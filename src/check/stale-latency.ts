import { maxOf } from '../collections/lists.ts';
import type { PlannedCheck } from '../plan/plan.ts';
import { NS_PER_S } from '../scenario/units.ts';
import { inconclusiveFinding, type CheckContext, type CheckFinding } from './check-context.ts';
import { findLatencySignals } from './latency-measures.ts';
import { getSignalOwner, getSignalResolutionNs, omitSignals, type SignalHistories } from './signal-history.ts';
import {
  evaluateExpressionAt,
  spansWhere,
  getExpressionIntervals,
  getSignalIntervals,
  totalNs,
  type TimeSpan,
} from './value-intervals.ts';
import { formatList } from './format.ts';

/** The tolerance for the interval between two packets. */
const INTERVAL_TOLERANCE_FACTOR = 1.01;

/**
 * Changes a pass to inconclusive if it relies on a latency that was not measured in the check's window. A latency
 * signal covers only answered packets and is updated once a second, so it keeps its old value for up to 2 s of a total
 * outage.
 */
export function rejectStaleLatencyPass(
  check: PlannedCheck,
  finding: CheckFinding,
  context: CheckContext,
): CheckFinding {
  const { outcome, window } = finding;
  if (outcome !== 'pass' || window === null) return finding;
  for (const period of finding.periods ?? [window]) {
    const reason = explainStaleLatency(check, period, context);
    if (reason !== undefined) return inconclusiveFinding(reason, period);
  }
  return finding;
}

function explainStaleLatency(check: PlannedCheck, window: TimeSpan, context: CheckContext): string | undefined {
  const isPointInTime = check.form === 'that';
  const span = isPointInTime ? { ...window, fromNs: window.fromNs - NS_PER_S } : window;
  const staleSignals = findStaleLatencies(check, span, context);
  if (staleSignals.length === 0) return undefined;
  // The other signals may decide the condition, as in `not ping.answered or ping.rtt < 1ms`.
  const otherHistories = omitSignals(context.histories, staleSignals);
  const intervalNs = maxOf(staleSignals.map((path) => getProbeIntervalNs(getSignalOwner(path), context.histories)));
  if (passesWithSignals(otherHistories, check, window, intervalNs)) return undefined;
  const when = isPointInTime ? 'in the second before this time' : 'in this window';
  return `${formatList(staleSignals)} could not be measured: no packet or request sent ${when} succeeded`;
}

/** Returns the latency signals of an expression whose probe got no answer in this time span. */
export function findStaleLatencies(
  source: Pick<PlannedCheck, 'expression'>,
  span: TimeSpan,
  context: CheckContext,
): readonly string[] {
  return findLatencySignals(source, context)
    .map(({ path }) => path)
    .filter((path) => wasNeverAnswered(getSignalOwner(path), span, context.histories));
}

/**
 * Returns whether the check passes with only the signals in `histories`. The condition may be unknown for up to
 * `slackNs` of the window.
 */
function passesWithSignals(
  histories: SignalHistories,
  { form, expression }: PlannedCheck,
  window: TimeSpan,
  slackNs: number,
): boolean {
  if (form === 'that') return evaluateExpressionAt(expression, histories, window.toNs) === true;
  const intervals = getExpressionIntervals(expression, histories, {
    ...window,
    endNs: window.toNs,
  });
  if (form === 'eventually') return intervals.some(({ value }) => value === true);
  const undecidedNs = totalNs(spansWhere(intervals, (value) => value === null));
  return undecidedNs <= slackNs && undecidedNs < window.toNs - window.fromNs;
}

function getProbeIntervalNs(probe: string, histories: SignalHistories): number {
  return getSignalResolutionNs(histories.get(`${probe}.answered`)) * INTERVAL_TOLERANCE_FACTOR;
}

function wasNeverAnswered(probe: string, span: TimeSpan, histories: SignalHistories): boolean {
  const intervals = getSignalIntervals(`${probe}.answered`, histories, span);
  // Until the first packet of the span is sent, the signal describes the previous packet.
  const firstSentNs = span.fromNs + getProbeIntervalNs(probe, histories);
  return (
    intervals.some(({ value }) => value === false) &&
    intervals.every(({ value, fromNs, toNs }) => value !== true || (fromNs === span.fromNs && toNs <= firstSentNs))
  );
}
