import { maxOf } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { MIN_RECURRENCES } from '../../../results/check/bounds/assumptions.ts';
import { readEpisodes, type Episodes } from '../../../results/check/bounds/episodes.ts';
import { getLongest, getTotal } from '../../../results/check/bounds/quantities.ts';
import { listFlows, type Flow, type SignalLog } from '../../../results/check/bounds/signal-log.ts';
import { coversSpan, overlapsAny, totalNs, uniteSpans } from '../../../results/check/time-spans.ts';
import type { Expression } from '../../../model/signal/expression.ts';
import { parseExpression } from '../../../input/scenario/expression/parse.ts';
import { NS_PER_MS } from '../../../input/scenario/units.ts';
import { formatCondition, type Indicator } from '../lab/indicators.ts';
import { getOutageKey, type ReviewedValue, type ValueReading } from './sample.ts';

export interface ReadingWindow {
  readonly phase: ReviewedValue['phase'];
  readonly fromMs: number;
  readonly toMs: number;
  /** The time from which spans are counted. */
  readonly originMs: number;
  /** Whether to measure the longest episode instead of the total. */
  readonly readsLongest?: boolean;
}

const MAX_SPANS = 40;
/** A series of lost packets that is less likely than this is no background loss. A review reads thousands of flows. */
const MIN_LOSS_CHANCE = 1e-6;
/** A few dozen packets without failures can underestimate the loss, and a backup path may lose more. */
const MIN_LOSS_RATIO = 0.1;

/**
 * Measures how long an indicator was violated, like the measure `time`. Returns undefined if it was met all the time.
 * The value is infinite if the outage did not end by itself, and unknown if missing data could hide a violation.
 */
export function readOutage(signals: SignalLog, indicator: Indicator, window: ReadingWindow): ValueReading | undefined {
  const { phase, fromMs, toMs, originMs } = window;
  const of = toOutageValue(indicator, phase, toMs - fromMs);
  // A probe has no value if it could never send.
  if (
    indicator.type === 'traffic' &&
    signals.histories.get(indicator.signal)?.values.every((value) => value === null)
  ) {
    return { of, value: Infinity, spans: [[fromMs - originMs, toMs - originMs]] };
  }
  const span = { fromNs: fromMs * NS_PER_MS, toNs: toMs * NS_PER_MS };
  const log = phase === 'failure' ? endFaultsAt(span.toNs, signals) : signals;
  const condition = parseExpression(formatCondition(indicator));
  const episodes = readEpisodes(condition, false, span, log);
  const { seen, doubts } = episodes.truth;
  const lengthNs = (window.readsLongest === true ? getLongest : getTotal)(episodes.truth);
  const lengthMs = lengthNs.seen / NS_PER_MS;
  const hasGap = doubts.some(({ cause }) => cause !== 'timing');
  if (lengthMs < 1 && !hasGap) return undefined;
  const isPermanent =
    phase === 'failure'
      ? lastsUntilRepair(indicator, episodes, condition, log)
      : outlastsRun(indicator, episodes, condition, log);
  const toRelativeMs = (ns: number): number => Math.round(ns / NS_PER_MS - originMs);
  // The signal counts only lost packets, so it does not show which flows have waited.
  const hitRatio = indicator.spread === undefined ? 0 : findHighest(signals, indicator.spread.hitSignal, span);
  return {
    of,
    value: isPermanent ? Infinity : hasGap ? null : lengthMs,
    ...(!hasGap && { boundsMs: [lengthNs.low / NS_PER_MS, lengthNs.high / NS_PER_MS] }),
    ...(hitRatio > 0 && { hitRatio }),
    spans: seen
      .filter((_, i) => i < MAX_SPANS - 1 || i === seen.length - 1)
      .map(({ fromNs, toNs }) => [toRelativeMs(fromNs), toRelativeMs(toNs)]),
  };
}

function findHighest({ histories }: SignalLog, signal: string, span: TimeSpan): number {
  const { values = [], fromNs = [] } = histories.get(signal) ?? {};
  const isInSpan = (i: number): boolean => fromNs[i]! < span.toNs && (fromNs[i + 1] ?? Infinity) > span.fromNs;
  return maxOf([0, ...values.map((value, i) => (isInSpan(i) ? Number(value) : 0))]);
}

/** A repair takes time, such as the boot of a node. A review counts that time as part of the recovery. */
function endFaultsAt(toNs: number, log: SignalLog): SignalLog {
  const steps = [...log.times.steps].map(
    ([id, step]) =>
      [id, { ...step, endNs: toNs, active: step.active.map(({ fromNs }) => ({ fromNs, toNs })) }] as const,
  );
  return { ...log, times: { ...log.times, steps: new Map(steps) } };
}

/** A run continues after its last window, which shows whether an outage at the end of that window was only a brief one. */
function outlastsRun(indicator: Indicator, episodes: Episodes, condition: Expression, log: SignalLog): boolean {
  const { window, truth, cutOff } = episodes;
  if (cutOff === undefined || truth.seen.at(-1)?.toNs !== window.toNs) return false;
  if (coversSpan(truth.seen, window)) return true;
  const last = readEpisodes(condition, false, { ...window, toNs: log.times.endNs }, log).cutOff;
  if (last === undefined || last.isRecurring || last.episode.fromNs >= window.toNs) return false;
  return listFlows(condition, log).every((flow) => totalNs([last.episode]) > getStrayLossNs(flow, indicator, episodes));
}

function lastsUntilRepair(indicator: Indicator, episodes: Episodes, condition: Expression, log: SignalLog): boolean {
  const { window, truth } = episodes;
  // Only the flows behind a derived signal tell whether packets were in flight.
  const source = indicator.definition === undefined ? condition : parseExpression(indicator.definition);
  const { cutOff, waits } = source === condition ? episodes : readEpisodes(source, false, window, log);
  if (cutOff === undefined) return false;
  const [flow] = listFlows(source, log);
  if (flow === undefined) return !cutOff.isRecurring && truth.seen.at(-1)?.toNs === window.toNs;
  const strayNs = getStrayLossNs(flow, indicator, episodes);
  const outages = uniteSpans(
    truth.seen,
    waits.filter((wait) => !overlapsAny(truth.unknown, wait)),
  );
  // The packets of the last timeout may have arrived only after the repair, so they do not end an outage.
  return outages.some(
    (outage) =>
      outage.toNs >= window.toNs - flow.timeoutNs &&
      totalNs([outage]) > strayNs &&
      !(cutOff.isRecurring && overlapsAny([cutOff.episode], outage)),
  );
}

/**
 * Returns the longest loss that a working flow can have at the end of a window. A repair can drop the packets in
 * flight, and a lossy path can drop several in a row.
 */
function getStrayLossNs(
  { timeoutNs, intervalNs }: Flow,
  { backgroundRatio }: Indicator,
  { window, truth }: Episodes,
): number {
  const lossRatio = backgroundRatio ?? (truth.seen.length > MIN_RECURRENCES ? 0 : undefined);
  if (lossRatio === undefined) return timeoutNs + intervalNs / 2;
  const packetCount = Math.abs(Math.log(MIN_LOSS_CHANCE) / Math.log(Math.max(MIN_LOSS_RATIO, lossRatio)));
  return Math.max(timeoutNs, Math.min(packetCount * intervalNs, totalNs([window]) / 2));
}

export function toOutageValue(indicator: Indicator, phase: ReviewedValue['phase'], windowMs: number): ReviewedValue {
  const { subject, problem, resolutionMs, backgroundRatio = 0, type } = indicator;
  const resolution = Math.max(resolutionMs, backgroundRatio * windowMs);
  return {
    key: getOutageKey(indicator, phase),
    type: 'outage',
    phase,
    subject,
    problem,
    better: type === 'role' ? 'role' : 'lower',
    resolution,
    // Samples are stored, and the definition of a probe is large.
    indicator: { ...indicator, observe: undefined, probes: undefined, definition: undefined },
  };
}
