import { sumBy } from '../collections/lists.ts';
import { errorMessage } from '../errors/chaos-error.ts';
import type { PlannedMeasure } from '../plan/plan.ts';
import type { ClockName } from '../events/run-file.ts';
import { inlineDerivedSignals } from '../scenario/expression/operands.ts';
import { explainMissingData, explainMissingValue, getObservedIntervals, type CheckContext } from './check-context.ts';
import {
  computeFlowConvergence,
  explainMissingConvergence,
  type ConvergenceOutcome,
} from './convergence/flow-convergence.ts';
import { computeTableConvergence } from './convergence/table-convergence.ts';
import { getAnsweredRatio, measureLatency, getPerSecondNotes } from './latency-measures.ts';
import { getInconclusiveRequestNotes } from './request-failures.ts';
import { omitSignals } from './signal-history.ts';
import { findStaleLatencies } from './stale-latency.ts';
import { getExpressionUnit, type DisplayUnit } from './display-unit.ts';
import { exceedsToleratedGap } from './tolerated-gap.ts';
import {
  evaluateExpressionAt,
  longestNs,
  getResolutionNs,
  spansWhere,
  totalNs,
  type TimeSpan,
  type ValueInterval,
} from './value-intervals.ts';
import type { MeasureResult, MeasureStatus } from './result.ts';
import { LAST_FAULT } from '../plan/last-fault.ts';
import { findLastFaultStep, resolveBoundary, resolveWindow } from './windows.ts';
import { formatNs } from './format.ts';

type MeasuredValue = Pick<MeasureResult, 'value' | 'unit' | 'resolution' | 'n' | 'notes' | 'window'> &
  Partial<Pick<MeasureResult, 'unknownNs' | 'status' | 'answered'>>;

export const WARP_CLOCK_NOTE = 'warp clock: this value excludes CPU and disk time';

/**
 * Evaluates one measure, a metric that the scenario defines under `measure:`. The result has no pass or fail, but
 * states its resolution, sample count and missing data.
 */
export function evaluateMeasure(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasureResult {
  const base = {
    name: planned.name,
    form: planned.form,
    text: planned.text,
    windowText: planned.window.text,
    status: 'exact' as const,
    ...(planned.better !== undefined && { better: planned.better }),
    unknownNs: 0,
  };
  try {
    const measured = computeValue(planned, context, clock);
    const { window, notes } = measured;
    const missing = window === null ? [] : getInconclusiveRequestNotes(planned.expression, window, context);
    const answered = measured.answered ?? (window === null ? undefined : getAnsweredRatio(planned, window, context));
    const isPartial = measured.value !== null && missing.length > 0;
    return {
      ...base,
      ...measured,
      ...(answered !== undefined && { answered }),
      ...(isPartial && { status: 'partial' }),
      notes: [...notes, ...missing],
    };
  } catch (error) {
    return { ...base, ...createUnknownValue(`internal error in this measure: ${errorMessage(error)}`) };
  }
}

function computeValue(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasuredValue {
  if (planned.form === 'value') return measurePointValue(planned, context, clock);
  if (planned.form === 'convergence') return measureConvergence(planned, context, clock);
  const window = resolveWindow(planned.window, context.times);
  if (!window.found) return createUnknownValue(window.reason);
  const { endNs } = context.times;
  const span = { fromNs: window.fromNs, toNs: Math.min(window.toNs, endNs) };
  const latency = measureLatency(withInlinedSignals(planned), span, context);
  const noDataReason = latency === undefined ? explainMissingData(planned.expression, context, span) : undefined;
  if (noDataReason !== undefined) return createUnknownValue(noDataReason, span);
  const notes: string[] = [];
  if (window.toNs > endNs) notes.push('the run ended before the end of the window');
  if (latency !== undefined) {
    const unit = getExpressionUnit(planned.expression, context.histories);
    const warp = latency.value === null ? [] : getWarpClockNotes(unit, clock);
    const status = window.toNs > endNs && latency.value !== null ? 'partial' : latency.status;
    return { ...latency, status, window: span, notes: [...notes, ...latency.notes, ...warp] };
  }
  const observed = planned.form === 'percent' ? withoutStaleLatencies(planned, span, context) : context;
  const intervals = getObservedIntervals(planned.expression, observed, span);
  const gaps = spansWhere(intervals, (value) => value === null);
  const unknownNs = exceedsToleratedGap(planned.expression, observed, span, gaps) ? totalNs(gaps) : 0;
  const resolutionNs = getResolutionNs(planned.expression, context.histories);
  if (unknownNs > 0) {
    notes.push(`no data for ${formatNs(unknownNs)} of the window; the value excludes that time`);
  }
  const uncertainNs = window.toNs - span.toNs + unknownNs;
  const status = uncertainNs > 0 ? 'partial' : 'exact';
  const episodeValue = measureEpisodes(planned, intervals, resolutionNs);
  if (episodeValue === undefined) {
    const measured =
      planned.form === 'percent'
        ? measurePercent(intervals, resolutionNs)
        : measureStatistic(planned, intervals, context, clock);
    return { status, ...measured, window: span, notes: [...notes, ...measured.notes] };
  }
  const isCutShort = planned.form !== 'count' && isCutShortByFault(planned, intervals, span.toNs, context);
  if (isCutShort) notes.push('another fault ended the window while the condition was still true');
  return {
    ...episodeValue,
    status: isCutShort ? 'partial' : status,
    window: span,
    unknownNs: uncertainNs,
    notes: [...notes, ...episodeValue.notes],
  };
}

/** The window of `of` ends at the next fault. An episode that continues into that fault is longer than its measured part. */
function isCutShortByFault(
  { window }: PlannedMeasure,
  intervals: readonly ValueInterval[],
  endNs: number,
  { times }: CheckContext,
): boolean {
  if (window.endsAtNextFault !== true || intervals.at(-1)?.value !== true || endNs >= times.endNs) return false;
  return [...times.steps.values()].some(({ active }) =>
    active.some(({ fromNs, toNs }) => fromNs <= endNs && endNs < toNs),
  );
}

/** A derived signal over a latency must be computed from individual packets, like the latency itself. */
function withInlinedSignals(planned: PlannedMeasure): PlannedMeasure {
  return { ...planned, expression: inlineDerivedSignals(planned.expression) };
}

/** Computes `time`, `longest` (both in seconds) and `count` over the periods in which the expression is true. */
function measureEpisodes(
  { form }: PlannedMeasure,
  intervals: readonly ValueInterval[],
  resolutionNs: number,
): MeasuredValue | undefined {
  const spans = spansWhere(intervals, (value) => value === true);
  const n = spans.length;
  const base = { notes: [], window: null, n };
  switch (form) {
    case 'time': {
      const resolution = getTotalTimeResolutionNs(resolutionNs, n) / 1e9;
      return { ...base, value: totalNs(spans) / 1e9, unit: 's', resolution };
    }
    case 'longest':
      return { ...base, value: longestNs(spans) / 1e9, unit: 's', resolution: resolutionNs / 1e9 };
    case 'count':
      return { ...base, value: countChanges(intervals, n), unit: '', resolution: 0 };
    default:
      return undefined;
  }
}

/** Computes `percent` over the time in which the condition is known, so that missing data does not count as false. */
function measurePercent(intervals: readonly ValueInterval[], resolutionNs: number): MeasuredValue {
  const knownNs = totalNs(spansWhere(intervals, (value) => value !== null));
  if (knownNs === 0) return createUnknownValue('the condition had no value in this window');
  const spans = spansWhere(intervals, (value) => value === true);
  const value = (100 * totalNs(spans)) / knownNs;
  const resolution = Math.min(100, (100 * getTotalTimeResolutionNs(resolutionNs, spans.length)) / knownNs);
  return { value, unit: '%', resolution, n: spans.length, window: null, notes: [] };
}

/** A latency keeps its old value at the start of a total outage. That value must not stand for the whole outage. */
function withoutStaleLatencies(planned: PlannedMeasure, span: TimeSpan, context: CheckContext): CheckContext {
  const stale = findStaleLatencies(withInlinedSignals(planned), span, context);
  return stale.length === 0 ? context : { ...context, histories: omitSignals(context.histories, stale) };
}

/** The timing errors of separate episodes are independent. */
function getTotalTimeResolutionNs(resolutionNs: number, episodeCount: number): number {
  return resolutionNs * Math.sqrt(Math.max(1, episodeCount));
}

/** Counts how often a condition becomes true, or how often any other value changes. */
function countChanges(intervals: readonly ValueInterval[], episodes: number): number {
  const known = intervals.filter((interval) => interval.value !== null);
  if (known.every((interval) => typeof interval.value === 'boolean')) return episodes;
  return known.filter((interval, i) => i > 0 && known[i - 1]?.value !== interval.value).length;
}

function measureStatistic(
  planned: PlannedMeasure,
  intervals: readonly ValueInterval[],
  context: CheckContext,
  clock: ClockName,
): MeasuredValue {
  const unit = getExpressionUnit(planned.expression, context.histories);
  const numbers = intervals.flatMap(({ value, fromNs, toNs }) =>
    typeof value === 'number' ? [{ value, weightNs: toNs - fromNs }] : [],
  );
  if (numbers.length === 0) return createUnknownValue('the expression had no numeric value in this window');
  const value = computeStatistic(planned.form, numbers);
  return {
    value: value * unit.factor,
    unit: unit.unit,
    resolution: null,
    n: numbers.length,
    window: null,
    notes: [...getPerSecondNotes(withInlinedSignals(planned), context), ...getWarpClockNotes(unit, clock)],
  };
}

interface TimeWeightedValue {
  readonly value: number;
  readonly weightNs: number;
}

/** Quantiles are time-weighted: the signal was at or below the result for that fraction of the known time. */
function computeStatistic(form: PlannedMeasure['form'], numbers: readonly TimeWeightedValue[]): number {
  const sorted = numbers.toSorted((a, b) => a.value - b.value);
  switch (form) {
    case 'min':
      return sorted[0]?.value ?? NaN;
    case 'max':
      return sorted.at(-1)?.value ?? NaN;
    case 'p50':
      return quantile(sorted, 0.5);
    case 'p99':
      return quantile(sorted, 0.99);
    case 'time':
    case 'percent':
    case 'count':
    case 'longest':
    case 'value':
    case 'convergence':
      throw new Error(`'${form}' is not a statistic over a window`);
    default:
      return form satisfies never;
  }
}

function quantile(sorted: readonly TimeWeightedValue[], fraction: number): number {
  const totalWeightNs = sumBy(sorted, ({ weightNs }) => weightNs);
  let cumulativeNs = 0;
  for (const { value, weightNs } of sorted) {
    cumulativeNs += weightNs;
    if (cumulativeNs >= totalWeightNs * fraction) return value;
  }
  return sorted.at(-1)?.value ?? NaN;
}

/** Computes `value` at the end of its window. With `at`, the window is a single point in time. */
function measurePointValue(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasuredValue {
  const boundary = resolveBoundary(planned.window.to, context.times);
  if (!boundary.found) return createUnknownValue(boundary.reason);
  const atNs = boundary.atNs;
  const window = { fromNs: atNs, toNs: atNs };
  if (atNs > context.times.endNs) return createUnknownValue('the run ended before this time');
  const value = evaluateExpressionAt(planned.expression, context.histories, atNs);
  if (value === null) return createUnknownValue(explainMissingValue(planned.expression, context, atNs), window);
  const unit = getExpressionUnit(planned.expression, context.histories);
  return {
    value: typeof value === 'number' ? value * unit.factor : value,
    unit: typeof value === 'number' ? unit.unit : '',
    resolution: null,
    n: 1,
    window,
    notes: typeof value === 'number' ? getWarpClockNotes(unit, clock) : [],
  };
}

const STATUS_BY_OUTCOME: Readonly<Partial<Record<ConvergenceOutcome, MeasureStatus>>> = {
  unaffected: 'no-change',
  'no-reroute': 'no-reroute',
  unsettled: 'not-converged',
};

/**
 * Computes the convergence time after a step's first or last event, such as its fault becoming active or being cleared.
 */
function measureConvergence(
  { text: id, window }: PlannedMeasure,
  context: CheckContext,
  clock: ClockName,
): MeasuredValue {
  const boundary = resolveBoundary(window.from, context.times);
  if (!boundary.found) return createUnknownValue(boundary.reason);
  const isStart = window.from.edge === 'start';
  const stepId =
    window.from.of === LAST_FAULT ? findLastFaultStep(window.from.edge, context.times)?.id : window.from.of;
  const event = context
    .routing()
    .events.filter(({ causes }) => causes.some(({ step, kind }) => step === stepId && (isStart || kind !== 'failing')))
    .at(isStart ? 0 : -1);
  if (event === undefined || boundary.atNs === Infinity)
    return createUnknownValue(`no fault or action started or ended at ${window.text}`);
  const span = { fromNs: event.fromNs, toNs: event.toNs };
  const isObserver = context.routing().routeObservers.includes(id);
  const computeConvergence = isObserver ? computeTableConvergence : computeFlowConvergence;
  const { outcome, fullNs, resolutionNs } = computeConvergence(id, event, context);
  if (fullNs === null) {
    const period = `the ${formatNs(span.toNs - span.fromNs)} from ${window.text} to the next event or the end of the run`;
    if (outcome === 'unknown') return createUnknownValue(`${id} has incomplete data for ${period}`, span);
    const status = STATUS_BY_OUTCOME[outcome] ?? 'unknown';
    return { ...createUnknownValue(explainMissingConvergence(id, outcome, period), span), status };
  }
  const notes = clock === 'warp' ? [WARP_CLOCK_NOTE] : [];
  return {
    value: fullNs / 1e9,
    unit: 's',
    resolution: resolutionNs / 1e9,
    n: 1,
    window: span,
    notes,
  };
}

function getWarpClockNotes(unit: DisplayUnit, clock: ClockName): readonly string[] {
  return unit.isLatency && clock === 'warp' ? [WARP_CLOCK_NOTE] : [];
}

function createUnknownValue(reason: string, window: TimeSpan | null = null): MeasuredValue {
  return {
    value: null,
    status: 'unknown',
    unit: '',
    resolution: null,
    n: 0,
    notes: [reason],
    window,
  };
}
