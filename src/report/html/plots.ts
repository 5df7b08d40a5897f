import {
  lastStepAt,
  getSignalOwner,
  type SignalHistories,
  type SignalHistory,
} from '../../check/signal-history.ts';
import type { Span } from '../../check/value-intervals.ts';
import { formatDecimal } from '../../check/format.ts';
import type { Plan } from '../../plan/plan.ts';
import type { ProbeSecond, RunEvent } from '../../events/events.ts';
import { getSignalDisplayUnit } from '../signal-summary.ts';
import { referencedSignals } from './lanes.ts';
import type { PagePlot, PageSeries } from './page-data.ts';
import { delayIntervals, lossIntervals } from './probe-intervals.ts';

/** A longer series is downsampled to the mean, minimum and maximum of adjacent points. */
const MAX_POINTS = 2400;
const MAX_OTHER_PLOTS = 6;

interface PlotSource {
  readonly events: readonly RunEvent[];
  readonly histories: SignalHistories;
  readonly plan: Plan;
  readonly span: Span;
  /** The periods with active faults. They ensure that no effect is drawn before its cause. */
  readonly activeSpans: readonly Span[];
}

/** Builds the plots: per-second loss and delay of the probes, then other quantities that a check or measure reads. */
export function buildPlots(source: PlotSource): PagePlot[] {
  const probes = source.plan.probes.map(({ id }) => id);
  const seconds = source.events.filter((event) => event.type === 'probe');
  const bySecond = probes.map((id) => filterByProbe(seconds, id, source.span));
  const isRoundTrip = probes.every((id) => source.histories.has(`${id}.rtt`));
  return [
    createPlot(
      'loss',
      '%',
      bySecond.map((probeSeconds, i) => lossSeries(probes[i] ?? '', probeSeconds, source)),
      source,
    ),
    createPlot(
      isRoundTrip ? 'round-trip time' : 'delay',
      'ms',
      bySecond.map((probeSeconds, i) => delaySeries(probes[i] ?? '', probeSeconds, source)),
      source,
    ),
    ...buildOtherPlots(source, new Set(probes)),
  ].filter((candidate) => candidate.series.length > 0);
}

function createPlot(
  name: string,
  unit: string,
  series: readonly PageSeries[],
  { activeSpans }: PlotSource,
): PagePlot {
  const boundaries = new Set(activeSpans.flatMap(({ fromNs, toNs }) => [fromNs / 1e6, toNs / 1e6]));
  const shown = series
    .filter(({ value }) => value.some((v) => v !== null))
    .map((item) => downsample(item, boundaries));
  return {
    name,
    unit,
    series: shown,
    summary: shown.map((item) => describeSeries(item, unit)).join('; '),
  };
}

function filterByProbe(
  seconds: readonly ProbeSecond[],
  id: string,
  { fromNs }: Span,
): ProbeSecond[] {
  return seconds.filter(({ probe, since }) => probe === id && since >= fromNs);
}

function lossSeries(
  name: string,
  seconds: readonly ProbeSecond[],
  { activeSpans, histories }: PlotSource,
): PageSeries {
  const answered = histories.get(`${name}.answered`);
  const parts = seconds.flatMap((second) => lossIntervals(second, activeSpans, answered));
  return {
    name,
    fromMs: parts.map(({ fromNs }) => fromNs / 1e6),
    toMs: (parts.at(-1)?.toNs ?? 0) / 1e6,
    value: parts.map(({ value }) => (value === null ? null : roundTo3(100 * value))),
  };
}

function delaySeries(
  name: string,
  seconds: readonly ProbeSecond[],
  { activeSpans }: PlotSource,
): PageSeries {
  const parts = delayIntervals(seconds, activeSpans);
  const ms = (ns: number | null | undefined): number | null =>
    typeof ns === 'number' ? roundTo3(ns / 1e6) : null;
  return {
    name,
    fromMs: parts.map(({ fromNs }) => fromNs / 1e6),
    toMs: (parts.at(-1)?.toNs ?? 0) / 1e6,
    value: parts.map(({ value }) => ms(value?.delayMeanNs)),
    low: parts.map(({ value }) => ms(value?.delayMinNs)),
    high: parts.map(({ value }) => ms(value?.delayMaxNs)),
  };
}

/** Plots the numeric signals that the scenario references and that no probe plot already shows. */
function buildOtherPlots(source: PlotSource, probes: ReadonlySet<string>): PagePlot[] {
  const { histories, plan, span } = source;
  const referenced = referencedSignals(plan);
  const plots: PagePlot[] = [];
  for (const history of histories.values()) {
    const type = history.declared?.valueType ?? 'state';
    const quantity = type !== 'boolean' && type !== 'count' && type !== 'state';
    const isLossOrDelay = type === 'duration' || history.name.endsWith('.loss');
    if (isLossOrDelay && probes.has(getSignalOwner(history.name))) continue;
    if (!quantity || !referenced.has(history.name)) continue;
    const { unit } = getSignalDisplayUnit(history);
    plots.push(createPlot(history.name, unit, [historySeries(history, span)], source));
  }
  return plots.slice(0, MAX_OTHER_PLOTS);
}

function historySeries(history: SignalHistory, { fromNs, toNs }: Span): PageSeries {
  const { factor } = getSignalDisplayUnit(history);
  const first = Math.max(0, lastStepAt(history.fromNs, fromNs));
  const shown = history.fromNs.slice(first).filter((at) => at <= toNs);
  return {
    name: history.name,
    fromMs: shown.map((at) => Math.max(fromNs / 1e6, at / 1e6)),
    toMs: toNs / 1e6,
    value: shown.map((_, i) => {
      const value = history.values[first + i];
      return typeof value === 'number' ? roundTo3(value * factor) : null;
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
  const groups: number[] = [];
  fromMs.forEach((ms, i) => {
    if (i - (groups.at(-1) ?? -groupSize) >= groupSize || boundaries.has(ms)) groups.push(i);
  });
  const aggregate = (
    values: readonly (number | null)[],
    group: number,
    join: (known: readonly number[]) => number,
  ): number | null => {
    const known = values.slice(groups[group], groups[group + 1]).filter((v) => v !== null);
    return known.length === 0 ? null : roundTo3(join(known));
  };
  const mean = (known: readonly number[]): number =>
    known.reduce((sum, v) => sum + v, 0) / known.length;
  return {
    name,
    toMs,
    fromMs: groups.map((at) => fromMs[at] ?? 0),
    value: groups.map((_, i) => aggregate(value, i, mean)),
    low: groups.map((_, i) => aggregate(low, i, (known) => Math.min(...known))),
    high: groups.map((_, i) => aggregate(high, i, (known) => Math.max(...known))),
  };
}

function describeSeries(
  { name, fromMs, toMs, value, high: highs = value }: PageSeries,
  unit: string,
): string {
  let [sum, ms, high] = [0, 0, -Infinity];
  value.forEach((sample, i) => {
    if (sample === null) return;
    const lasted = (fromMs[i + 1] ?? toMs) - (fromMs[i] ?? 0);
    sum += sample * lasted;
    ms += lasted;
    high = Math.max(high, highs[i] ?? sample);
  });
  return `${name}: mean ${formatDecimal(sum / Math.max(1, ms), 1)} ${unit}, maximum ${formatDecimal(high, 1)} ${unit}`;
}

function roundTo3(value: number): number {
  return Math.round(value * 1e3) / 1e3;
}
