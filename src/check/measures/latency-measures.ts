import { minOf, sumBy } from '../../collections/lists.ts';
import type { PlannedMeasure } from '../../plan/plan.ts';
import { delayErrorNs } from '../../probe/packets/delay-samples.ts';
import type { ProbeSecond } from '../../events/events.ts';
import { evaluate } from '../../scenario/expression/evaluate.ts';
import { NS_PER_S } from '../../scenario/units.ts';
import type { CheckContext } from '../check-context.ts';
import type { MeasureResult } from '../result.ts';
import { getExpressionUnit } from './display-unit.ts';
import { getCurrentPaths, splitEarlierTerms } from '../bounds/earlier-terms.ts';
import { bindEarlierValues } from '../bounds/earlier-values.ts';
import { getSignalTiming } from '../bounds/signal-log.ts';
import { listSlowRequests } from '../bounds/slow-requests.ts';
import { readSegments, readSignal } from '../bounds/truth.ts';
import { collectRequests } from '../log/probe-log.ts';
import { getSignalFlow } from '../log/signal-history.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import { spansWhere, totalNs } from '../time-spans.ts';
import { formatList, formatNs } from '../format.ts';

type LatencyValue = Pick<MeasureResult, 'value' | 'status' | 'answered' | 'unit' | 'resolution' | 'n' | 'notes'> &
  Partial<Record<'low' | 'high', number>>;

export const QUANTILES: Partial<Record<PlannedMeasure['form'], number>> = {
  min: 0,
  p50: 0.5,
  p99: 0.99,
  max: 1,
};

interface LatencySignal {
  readonly path: string;
  readonly buckets: readonly ProbeSecond[];
  /** Whether the signal is the maximum of each second instead of the mean. */
  readonly isMax: boolean;
}

/**
 * Computes `min`, `p50`, `p99` or `max` of a probe's latency over the individual packets or requests sent in a window.
 * Returns undefined for other measures, and if only per-second values can be used (see `explainPerSecondFallback`).
 */
export function measureLatency(
  planned: PlannedMeasure,
  window: TimeSpan,
  context: CheckContext,
): LatencyValue | undefined {
  const quantile = QUANTILES[planned.form];
  const [signal] = findLatencySignals(planned, context);
  if (quantile === undefined || signal === undefined) return undefined;
  if (explainPerSecondFallback(planned, signal, context) !== undefined) return undefined;
  const { expression, constants } = bindEarlierValues(planned.expression, window.fromNs, context);
  const { delayCounts, lostCount, excludedSlotNs } = collectRequests(signal.buckets, window);
  const evaluateDelay = (delayNs: number): number => {
    const value = evaluate(expression, (path) => constants?.get(path)?.seen ?? delayNs);
    if (typeof value !== 'number') throw new Error(`the expression has no value for a latency of ${formatNs(delayNs)}`);
    return value;
  };
  const sorted = [...delayCounts]
    .map(([delayNs, count]) => ({ delayNs, count, value: evaluateDelay(delayNs) }))
    .sort((a, b) => a.value - b.value);
  const n = sumBy(sorted, ({ count }) => count);
  // The nearest-rank method returns a latency that was actually measured.
  const findRank = (rank: number): (typeof sorted)[number] | undefined => {
    let rest = rank;
    return sorted.find(({ count }) => (rest -= count) <= 0);
  };
  const quantileSample = findRank(Math.ceil(n * quantile));
  if (quantileSample === undefined) {
    const notes = [
      `${signal.path} has no value: no packet or request sent in this window succeeded before its timeout`,
    ];
    return { value: null, status: 'unknown', unit: '', resolution: null, n, notes };
  }
  const { factor, unit } = getExpressionUnit(planned.expression, context.histories);
  const error = Math.abs(
    evaluateDelay(quantileSample.delayNs + delayErrorNs(quantileSample.delayNs)) - quantileSample.value,
  );
  const notes: string[] = [];
  if (lostCount > 0) {
    notes.push(`${signal.path} excludes ${lostCount} of ${n + lostCount} samples that failed or timed out`);
  }
  if (excludedSlotNs > 0) {
    notes.push(`${signal.path} excludes up to ${formatNs(excludedSlotNs)} at each end of the window`);
  }
  const status = isFullyObserved(signal.path, window, context) ? 'exact' : 'partial';
  const answered = n / (n + lostCount);
  // Requests that timed out were slower than all others.
  const slowCount = sumBy(listSlowRequests(signal.path, window, context), ({ count }) => count);
  const [isRising, rank] = [evaluateDelay(Infinity) > quantileSample.value, Math.ceil((n + slowCount) * quantile)];
  const low =
    isRising || slowCount === 0
      ? quantileSample.value
      : rank > slowCount
        ? findRank(rank - slowCount)?.value
        : undefined;
  const high = isRising ? findRank(rank)?.value : quantileSample.value;
  return {
    low: Math.max(planned.expression.type === 'signal' ? 0 : -Infinity, (low ?? -Infinity) - error) * factor,
    high: ((high ?? Infinity) + error) * factor,
    value: quantileSample.value * factor,
    status,
    answered,
    unit,
    resolution: error * factor,
    n,
    notes,
  };
}

/** Returns whether the probe of a latency signal had a result for the whole window. A lost packet is a result. */
function isFullyObserved(path: string, window: TimeSpan, context: CheckContext): boolean {
  return readSignal(`${getSignalFlow(path)}.answered`, window, context).every(({ value }) => value !== null);
}

/**
 * Returns the fraction of a latency measure's window in which its probe got replies. With several probes, returns the
 * lowest fraction.
 */
export function getAnsweredRatio(planned: PlannedMeasure, window: TimeSpan, context: CheckContext): number | undefined {
  // The value at one moment describes the second before it.
  const span = window.toNs > window.fromNs ? window : { ...window, fromNs: window.fromNs - NS_PER_S };
  const ratios = findLatencySignals(planned, context).map(({ path }) => {
    const intervals = readSignal(`${getSignalFlow(path)}.answered`, span, context);
    return totalNs(spansWhere(intervals, (value) => value === true)) / (span.toNs - span.fromNs);
  });
  return ratios.length === 0 ? undefined : minOf(ratios);
}

/**
 * Returns a note for a `min`, `p50`, `p99` or `max` that is computed from per-second latency values instead of
 * individual packets.
 */
export function getPerSecondNotes(planned: PlannedMeasure, context: CheckContext): readonly string[] {
  const signals = findLatencySignals(planned, context);
  const reason = signals[0] && explainPerSecondFallback(planned, signals[0], context);
  if (QUANTILES[planned.form] === undefined || reason === undefined) return [];
  // The maximum of the maxima is exact.
  if (planned.form === 'max' && planned.expression.type === 'signal' && signals[0]?.isMax === true) {
    return [];
  }
  const sources = signals.map(({ path, isMax }) => `the one-second ${isMax ? 'maxima' : 'means'} in ${path}`);
  return [`${planned.form} of ${formatList(sources)}, not of individual packets or requests: ${reason}`];
}

/**
 * Explains why a latency statistic cannot pass a check. A mean hides the slow packets, and a second without an answer has
 * no latency, as in `always`.
 */
export function explainLatencyFlaw(
  planned: PlannedMeasure,
  window: TimeSpan,
  context: CheckContext,
): string | undefined {
  const paths = planned.form in QUANTILES ? findLatencySignals(planned, context).map(({ path }) => path) : [];
  const [mean] = getPerSecondNotes(planned, context);
  if (mean !== undefined && paths.some((path) => getSignalTiming(path, context).isSingleRequest !== true)) return mean;
  for (const path of paths) {
    const segments = readSegments({ type: 'signal', path, offset: 0, length: 0 }, window, context);
    if (segments.some(({ possible }) => possible.includes(null)))
      return `${path} had no value in part of the window. Measure it in a window without an outage`;
  }
  return undefined;
}

function explainPerSecondFallback(
  { form, expression }: PlannedMeasure,
  { path, buckets, isMax }: LatencySignal,
  context: CheckContext,
): string | undefined {
  if (getCurrentPaths(expression).length > 1) return 'the expression combines several signals';
  const { constants } = bindEarlierValues(expression, 0, context);
  if (
    [...splitEarlierTerms(expression).terms.keys()].some((term) => typeof constants?.get(term)?.possible !== 'number')
  ) {
    return 'an earlier value in the expression is not known exactly';
  }
  if (buckets.some(({ delays }) => delays === undefined)) return 'this run did not record individual latencies';
  if (isMax && (form !== 'max' || expression.type !== 'signal')) {
    return `use ${path.replace(/-max$/, '')} for individual latencies`;
  }
  return undefined;
}

/** Returns the per-second probe latency signals that an expression reads. */
export function findLatencySignals(
  { expression }: Pick<PlannedMeasure, 'expression'>,
  { probes }: CheckContext,
): readonly LatencySignal[] {
  return getCurrentPaths(expression).flatMap((path) => {
    const [, probe = '', max] = /^([^[]+)\.(?:rtt|delay|latency)(-max)?$/.exec(path) ?? [];
    const buckets = probes.seconds.get(probe);
    return buckets === undefined ? [] : [{ path, buckets, isMax: max !== undefined }];
  });
}
