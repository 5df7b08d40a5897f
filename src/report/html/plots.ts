import {
  lastStepAt,
  ownerOf,
  type SignalHistories,
  type SignalHistory,
} from '../../check/signal-history.ts';
import type { Span } from '../../check/truth.ts';
import { trimmed } from '../../check/words.ts';
import type { Plan } from '../../plan/plan.ts';
import type { ProbeSecond, RunEvent } from '../../record/events.ts';
import { signalUnit } from '../signal-summary.ts';
import { askedSignals } from './lanes.ts';
import type { PagePlot, PageSeries } from './page-data.ts';
import { delayParts, lossParts } from './probe-parts.ts';

/** More points than a screen has columns are joined: means of neighbours, with the lowest low and the highest high. */
const MOST_POINTS = 2400;
const MOST_OTHER_PLOTS = 6;

interface PlotSource {
  readonly events: readonly RunEvent[];
  readonly histories: SignalHistories;
  readonly plan: Plan;
  readonly span: Span;
  /** when faults were: no effect is drawn before its cause */
  readonly inForce: readonly Span[];
}

/** Loss and delay of the probes by the second, then other quantities that a check or a measure reads. */
export function plotsOf(source: PlotSource): PagePlot[] {
  const probes = source.plan.probes.map(({ id }) => id);
  const seconds = source.events.filter((event) => event.type === 'probe');
  const bySecond = probes.map((id) => ofProbe(seconds, id, source.span));
  const isRoundTrip = probes.every((id) => source.histories.has(`${id}.rtt`));
  return [
    plot(
      'loss',
      '%',
      bySecond.map((own, i) => lossSeries(probes[i] ?? '', own, source)),
      source,
    ),
    plot(
      isRoundTrip ? 'round-trip time' : 'delay',
      'ms',
      bySecond.map((own, i) => delaySeries(probes[i] ?? '', own, source)),
      source,
    ),
    ...otherPlots(source, new Set(probes)),
  ].filter((candidate) => candidate.series.length > 0);
}

function plot(
  name: string,
  unit: string,
  series: readonly PageSeries[],
  { inForce }: PlotSource,
): PagePlot {
  const edges = new Set(inForce.flatMap(({ fromNs, toNs }) => [fromNs / 1e6, toNs / 1e6]));
  const shown = series
    .filter(({ value }) => value.some((v) => v !== null))
    .map((one) => thinned(one, edges));
  return { name, unit, series: shown, summary: shown.map((one) => describe(one, unit)).join('; ') };
}

function ofProbe(seconds: readonly ProbeSecond[], id: string, { fromNs }: Span): ProbeSecond[] {
  return seconds.filter(({ probe, since }) => probe === id && since >= fromNs);
}

function lossSeries(
  name: string,
  seconds: readonly ProbeSecond[],
  { inForce, histories }: PlotSource,
): PageSeries {
  const answered = histories.get(`${name}.answered`);
  const parts = seconds.flatMap((second) => lossParts(second, inForce, answered));
  return {
    name,
    fromMs: parts.map(({ fromNs }) => fromNs / 1e6),
    toMs: (parts.at(-1)?.toNs ?? 0) / 1e6,
    value: parts.map(({ value }) => (value === null ? null : rounded(100 * value))),
  };
}

function delaySeries(
  name: string,
  seconds: readonly ProbeSecond[],
  { inForce }: PlotSource,
): PageSeries {
  const parts = delayParts(seconds, inForce);
  const ms = (ns: number | null | undefined): number | null =>
    typeof ns === 'number' ? rounded(ns / 1e6) : null;
  return {
    name,
    fromMs: parts.map(({ fromNs }) => fromNs / 1e6),
    toMs: (parts.at(-1)?.toNs ?? 0) / 1e6,
    value: parts.map(({ value }) => ms(value?.delayMeanNs)),
    low: parts.map(({ value }) => ms(value?.delayMinNs)),
    high: parts.map(({ value }) => ms(value?.delayMaxNs)),
  };
}

/** Signals with a quantity as value that somebody asked about, and that no probe plot shows already. */
function otherPlots(source: PlotSource, probes: ReadonlySet<string>): PagePlot[] {
  const { histories, plan, span } = source;
  const asked = askedSignals(plan);
  const plots: PagePlot[] = [];
  for (const history of histories.values()) {
    const type = history.declared?.valueType ?? 'state';
    const quantity = type !== 'boolean' && type !== 'count' && type !== 'state';
    const isLossOrDelay = type === 'duration' || history.name.endsWith('.loss');
    if (isLossOrDelay && probes.has(ownerOf(history.name))) continue;
    if (!quantity || !asked.has(history.name)) continue;
    const { unit } = signalUnit(history);
    plots.push(plot(history.name, unit, [historySeries(history, span)], source));
  }
  return plots.slice(0, MOST_OTHER_PLOTS);
}

function historySeries(history: SignalHistory, { fromNs, toNs }: Span): PageSeries {
  const { factor } = signalUnit(history);
  const first = Math.max(0, lastStepAt(history.fromNs, fromNs));
  const shown = history.fromNs.slice(first).filter((at) => at <= toNs);
  return {
    name: history.name,
    fromMs: shown.map((at) => Math.max(fromNs / 1e6, at / 1e6)),
    toMs: toNs / 1e6,
    value: shown.map((_, i) => {
      const value = history.values[first + i];
      return typeof value === 'number' ? rounded(value * factor) : null;
    }),
  };
}

/** @param edges no group reaches over one of these, ms */
function thinned(series: PageSeries, edges: ReadonlySet<number>): PageSeries {
  const { name, fromMs, toMs, value, low = value, high = value } = series;
  const per = Math.ceil(fromMs.length / MOST_POINTS);
  if (per <= 1) return series;
  const groups: number[] = [];
  fromMs.forEach((ms, i) => {
    if (i - (groups.at(-1) ?? -per) >= per || edges.has(ms)) groups.push(i);
  });
  const over = (
    values: readonly (number | null)[],
    group: number,
    join: (known: readonly number[]) => number,
  ): number | null => {
    const known = values.slice(groups[group], groups[group + 1]).filter((v) => v !== null);
    return known.length === 0 ? null : rounded(join(known));
  };
  const mean = (known: readonly number[]): number =>
    known.reduce((sum, v) => sum + v, 0) / known.length;
  return {
    name,
    toMs,
    fromMs: groups.map((at) => fromMs[at] ?? 0),
    value: groups.map((_, i) => over(value, i, mean)),
    low: groups.map((_, i) => over(low, i, (known) => Math.min(...known))),
    high: groups.map((_, i) => over(high, i, (known) => Math.max(...known))),
  };
}

function describe(
  { name, fromMs, toMs, value, high: highs = value }: PageSeries,
  unit: string,
): string {
  let [sum, ms, high] = [0, 0, -Infinity];
  value.forEach((one, i) => {
    if (one === null) return;
    const lasted = (fromMs[i + 1] ?? toMs) - (fromMs[i] ?? 0);
    sum += one * lasted;
    ms += lasted;
    high = Math.max(high, highs[i] ?? one);
  });
  return `${name}: mean ${trimmed(sum / Math.max(1, ms), 1)} ${unit}, maximum ${trimmed(high, 1)} ${unit}`;
}

function rounded(value: number): number {
  return Math.round(value * 1e3) / 1e3;
}
