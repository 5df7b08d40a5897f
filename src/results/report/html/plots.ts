import { getSignalOwner, type SignalHistories, type SignalHistory } from '../../check/log/signal-history.ts';
import { roundToThousandths } from '../../../base/collections/rounding.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { formatDecimal } from '../../../base/text/format.ts';
import { maxOf, minOf, sum, unique } from '../../../base/collections/lists.ts';
import type { Plan } from '../../../experiment/plan/plan.ts';
import type { RunEvent } from '../../../model/events/events.ts';
import { selectEvents } from '../../../model/events/select-events.ts';
import { getSignalDisplayUnit } from '../sections/signal-summary.ts';
import { getReferencedSignals } from './lanes.ts';
import type { PagePlot, PageSeries } from './page-data.ts';
import { getDelayIntervals, getFlowLossIntervals, getLossIntervals } from './probe-intervals.ts';
import { createRowLabeler } from './row-labels.ts';
import type { ProbeSecond } from '../../../model/events/wire-events.ts';
import { findLastIndexAtOrBefore } from '../../../base/collections/partition-point.ts';

/** A longer series is downsampled to the mean, minimum and maximum of adjacent points. */
const MAX_POINTS = 2400;
const MAX_OTHER_PLOTS = 6;

interface PlotSource {
  readonly events: readonly RunEvent[];
  readonly histories: SignalHistories;
  readonly plan: Plan;
  readonly span: TimeSpan;
  /**
   * The periods with active faults. Plot points are split at their boundaries, so that an effect is never drawn before
   * the fault that caused it.
   */
  readonly activeSpans: readonly TimeSpan[];
}

/** Builds the plots: per-second loss and delay of the probes, then other quantities that a check or measure reads. */
export function buildPlots(source: PlotSource): PagePlot[] {
  const probes = source.plan.probes.map(({ id }) => id);
  const buckets = selectEvents(source.events, 'probe');
  // A probe with several receivers has a flow for each of them.
  const logged = Map.groupBy(unique(buckets.map(({ probe }) => probe)), getSignalOwner);
  const flows = probes.flatMap((id) => logged.get(id) ?? [id]);
  const buildProbeSeries = (build: typeof buildLossSeries): PageSeries[] =>
    flows.map((id) => {
      const probeBuckets = buckets.filter(({ probe, since }) => probe === id && since >= source.span.fromNs);
      return build(id, probeBuckets, source);
    });
  const isRoundTrip = flows.every((id) => source.histories.has(`${id}.rtt`));
  const delay = isRoundTrip ? 'round-trip time' : 'delay';
  return [
    createPlot({ name: 'loss', label: 'Probes: loss', unit: '%' }, buildProbeSeries(buildLossSeries), source),
    createPlot({ name: delay, label: `Probes: ${delay}`, unit: 'ms' }, buildProbeSeries(buildDelaySeries), source),
    ...buildOtherPlots(source, new Set(probes)),
  ].filter((candidate) => candidate.series.length > 0);
}

function createPlot(
  { name, label, unit }: Pick<PagePlot, 'name' | 'label' | 'unit'>,
  series: readonly PageSeries[],
  { activeSpans }: PlotSource,
): PagePlot {
  const boundaries = new Set(activeSpans.flatMap(({ fromNs, toNs }) => [fromNs / 1e6, toNs / 1e6]));
  const shown = series.filter(({ value }) => value.some((v) => v !== null)).map((item) => downsample(item, boundaries));
  return { name, label, unit, series: shown, summary: shown.map((item) => describeSeries(item, unit)).join('; ') };
}

function buildLossSeries(
  name: string,
  buckets: readonly ProbeSecond[],
  { activeSpans, histories }: PlotSource,
): PageSeries {
  const answered = histories.get(`${name}.answered`);
  // A request that waited out an outage is not lost.
  const answeredHistory = answered?.withoutWaits ?? answered;
  const hitHistory = histories.get(`${name}.hit`);
  const intervals = buckets.flatMap((bucket) =>
    hitHistory === undefined
      ? getLossIntervals(bucket, activeSpans, answeredHistory)
      : getFlowLossIntervals(bucket, activeSpans, hitHistory),
  );
  return {
    name,
    fromMs: intervals.map(({ fromNs }) => fromNs / 1e6),
    toMs: (intervals.at(-1)?.toNs ?? 0) / 1e6,
    value: intervals.map(({ value }) => (value === null ? null : roundToThousandths(100 * value))),
  };
}

function buildDelaySeries(name: string, buckets: readonly ProbeSecond[], { activeSpans }: PlotSource): PageSeries {
  const intervals = getDelayIntervals(buckets, activeSpans);
  const ms = (ns: number | null | undefined): number | null =>
    typeof ns === 'number' ? roundToThousandths(ns / 1e6) : null;
  return {
    name,
    fromMs: intervals.map(({ fromNs }) => fromNs / 1e6),
    toMs: (intervals.at(-1)?.toNs ?? 0) / 1e6,
    value: intervals.map(({ value }) => ms(value?.delayMeanNs)),
    low: intervals.map(({ value }) => ms(value?.delayMinNs)),
    high: intervals.map(({ value }) => ms(value?.delayMaxNs)),
  };
}

/** Plots the numeric signals that the scenario references and that no probe plot already shows. */
function buildOtherPlots(source: PlotSource, probes: ReadonlySet<string>): PagePlot[] {
  const { histories, plan, span } = source;
  const referenced = getReferencedSignals(plan);
  const getLabel = createRowLabeler(plan);
  const plots: PagePlot[] = [];
  for (const history of histories.values()) {
    const type = history.declared?.valueType ?? 'state';
    const isContinuous = type !== 'boolean' && type !== 'count' && type !== 'state';
    const isLossOrDelay = type === 'duration' || history.name.endsWith('.loss');
    if (isLossOrDelay && probes.has(getSignalOwner(history.name))) continue;
    if (!isContinuous || !referenced.has(history.name)) continue;
    const { unit } = getSignalDisplayUnit(history);
    const { name } = history;
    plots.push(createPlot({ name, label: getLabel(name).label, unit }, [buildHistorySeries(history, span)], source));
  }
  return plots.slice(0, MAX_OTHER_PLOTS);
}

function buildHistorySeries(history: SignalHistory, { fromNs, toNs }: TimeSpan): PageSeries {
  const { factor } = getSignalDisplayUnit(history);
  const first = Math.max(0, findLastIndexAtOrBefore(history.fromNs, fromNs));
  const shown = history.fromNs.slice(first).filter((at) => at <= toNs);
  return {
    name: history.name,
    fromMs: shown.map((at) => Math.max(fromNs / 1e6, at / 1e6)),
    toMs: toNs / 1e6,
    value: shown.map((_, i) => {
      const value = history.values[first + i];
      return typeof value === 'number' ? roundToThousandths(value * factor) : null;
    }),
  };
}

/**
 * Merges adjacent points if there are too many.
 * @param boundaries times in ms that no merged point may cross
 */
function downsample(series: PageSeries, boundaries: ReadonlySet<number>): PageSeries {
  const { name, fromMs, toMs, value, low = value, high = value } = series;
  const groupSize = Math.ceil(fromMs.length / MAX_POINTS);
  if (groupSize <= 1) return series;
  const groupStarts: number[] = [];
  fromMs.forEach((ms, i) => {
    if (i - (groupStarts.at(-1) ?? -groupSize) >= groupSize || boundaries.has(ms)) groupStarts.push(i);
  });
  const aggregate = (
    values: readonly (number | null)[],
    group: number,
    reduceValues: (knownValues: readonly number[]) => number,
  ): number | null => {
    const knownValues = values.slice(groupStarts[group], groupStarts[group + 1]).filter((v) => v !== null);
    return knownValues.length === 0 ? null : roundToThousandths(reduceValues(knownValues));
  };
  const mean = (knownValues: readonly number[]): number => sum(knownValues) / knownValues.length;
  return {
    name,
    toMs,
    fromMs: groupStarts.map((at) => fromMs[at] ?? 0),
    value: groupStarts.map((_, i) => aggregate(value, i, mean)),
    low: groupStarts.map((_, i) => aggregate(low, i, minOf)),
    high: groupStarts.map((_, i) => aggregate(high, i, maxOf)),
  };
}

function describeSeries({ name, fromMs, toMs, value, high = value }: PageSeries, unit: string): string {
  let [weightedSum, totalMs, maximum] = [0, 0, -Infinity];
  value.forEach((sample, i) => {
    if (sample === null) return;
    const durationMs = (fromMs[i + 1] ?? toMs) - (fromMs[i] ?? 0);
    weightedSum += sample * durationMs;
    totalMs += durationMs;
    maximum = Math.max(maximum, high[i] ?? sample);
  });
  const mean = weightedSum / Math.max(1, totalMs);
  return `${name}: mean ${formatDecimal(mean, 1)} ${unit}, maximum ${formatDecimal(maximum, 1)} ${unit}`;
}
