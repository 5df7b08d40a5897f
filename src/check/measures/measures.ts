import { maxOf, minOf, sumBy } from '../../collections/lists.ts';
import type { TimeSpan } from '../../collections/time-span.ts';
import { errorMessage } from '../../errors/chaos-error.ts';
import type { PlannedMeasure } from '../../plan/plan.ts';
import type { ClockName } from '../../events/run-file.ts';
import { getSignalPaths } from '../../scenario/expression/evaluate.ts';
import { inlineDerivedSignals } from '../../scenario/expression/operands.ts';
import { readValueAt } from '../bounds/earlier-values.ts';
import { withEndlessOutages } from '../bounds/ledger-totals.ts';
import { getEpisodes, getLongest, getTotal, type Bounds } from '../bounds/quantities.ts';
import type { Segment } from '../bounds/segments.ts';
import { getSlowestNs } from '../bounds/signal-log.ts';
import { readAllSegments, readMoment, readSegments, readTruth, type Truth } from '../bounds/truth.ts';
import { mayOutlastRun } from '../bounds/unfinished.ts';
import { explainMissingData, explainMissingValue, type CheckContext } from '../check-context.ts';
import {
  computeFlowConvergence,
  explainMissingConvergence,
  type ConvergenceOutcome,
  type FlowConvergence,
} from '../convergence/flow-convergence.ts';
import { computeTableConvergence } from '../convergence/table-convergence.ts';
import { explainAnonymousValues, explainEarlierValues } from '../explain/earlier-notes.ts';
import { LONGER_RUN_ADVICE } from '../explain/explain-doubt.ts';
import { getAnsweredRatio, measureLatency, getPerSecondNotes, QUANTILES } from './latency-measures.ts';
import { getInconclusiveRequestNotes } from '../explain/request-failures.ts';
import { getExpressionUnit, type DisplayUnit } from './display-unit.ts';
import type { MeasureResult, MeasureStatus } from '../result.ts';
import { LAST_FAULT } from '../../plan/time/last-fault.ts';
import { totalNs } from '../time-spans.ts';
import { findLastFaultStep, resolveBoundary, resolveWindow } from '../windows.ts';
import { formatNs } from '../format.ts';

type MeasuredValue = Pick<MeasureResult, 'value' | 'unit' | 'resolution' | 'n' | 'notes' | 'window'> &
  Partial<Pick<MeasureResult, 'bounds' | 'status' | 'answered'>>;

export const WARP_CLOCK_NOTE = 'warp clock: this value excludes CPU and disk time';

/**
 * Evaluates one measure, a metric that the scenario defines under `measure:`. The result has no pass or fail, but
 * states its bounds, resolution, sample count and missing data.
 */
export function evaluateMeasure(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasureResult {
  const better = context.getDirection(planned);
  const base = {
    name: planned.name,
    form: planned.form,
    text: planned.text,
    windowText: planned.window.text,
    status: 'exact' as const,
    ...(better !== undefined && { better }),
  };
  try {
    const measured = withUnfinishedOutage(computeValue(planned, context, clock), planned, context, clock);
    const { window, notes } = measured;
    const missing = window === null ? [] : getInconclusiveRequestNotes(planned.expression, window, context);
    const answered = measured.answered ?? (window === null ? undefined : getAnsweredRatio(planned, window, context));
    const earlier =
      window === null
        ? []
        : [
            ...explainEarlierValues(planned.expression, context),
            ...explainAnonymousValues(planned.expression, window, context),
          ];
    const isPartial = measured.value !== null && missing.length > 0;
    return {
      ...base,
      ...measured,
      ...(answered !== undefined && { answered }),
      ...(isPartial && { status: 'partial' }),
      notes: [...earlier, ...notes, ...missing],
    };
  } catch (error) {
    return { ...base, ...createUnknownValue(`internal error in this measure: ${errorMessage(error)}`) };
  }
}

/** If the run ended during an outage, the value is only the best case. It must not pass a limit, or count as progress. */
function withUnfinishedOutage(
  measured: MeasuredValue,
  planned: PlannedMeasure,
  context: CheckContext,
  clock: ClockName,
): MeasuredValue {
  const { window, bounds, value } = measured;
  if (window === null || bounds === undefined || context.times.reason !== 'completed') return measured;
  const { form, expression } = planned;
  const better = context.getDirection(planned);
  const isUptime = form === 'percent' && better === 'higher';
  if (isUptime || (better === 'lower' && ['time', 'longest', 'percent'].includes(form))) {
    const truth = readTruth(expression, !isUptime, window, context);
    const isSeen = (truth.seen.at(-1)?.toNs ?? -Infinity) >= context.times.endNs;
    if (!isSeen || !mayOutlastRun(truth, context.times)) return measured;
  } else {
    const endless = form === 'max' ? withEndlessOutages(getSignalPaths(expression), context) : undefined;
    if (endless === undefined || computeValue(planned, endless, clock).value === value) return measured;
  }
  return {
    ...measured,
    status: 'partial',
    bounds: isUptime ? [null, bounds[1]] : [bounds[0], null],
    notes: [`the lab had not recovered when the run ended. ${LONGER_RUN_ADVICE}`, ...measured.notes],
  };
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
  const isCutOff = window.toNs > endNs;
  const notes = isCutOff ? ['the run ended before the end of the window'] : [];
  if (latency !== undefined) {
    const { low = -Infinity, high = Infinity, ...measured } = latency;
    if (measured.value === null) return { ...measured, window: span, notes: [...notes, ...latency.notes] };
    const warp = getWarpClockNotes(getExpressionUnit(planned.expression, context.histories), clock);
    const status = isCutOff ? 'partial' : latency.status;
    // The missing requests could have had any latency.
    const isOpen = (extreme: string): boolean => status === 'partial' && planned.form !== extreme;
    const bounds = toMeasureBounds({ low: isOpen('max') ? -Infinity : low, high: isOpen('min') ? Infinity : high }, 1);
    return { ...measured, bounds, status, window: span, notes: [...notes, ...latency.notes, ...warp] };
  }
  const fullWindow = { fromNs: window.fromNs, toNs: window.toNs };
  const segments = readSegments(planned.expression, fullWindow, context);
  const unknownNs = totalNs(segments.filter(({ seen, fromNs }) => seen === null && fromNs < endNs));
  if (unknownNs > 0) notes.push(`no data for ${formatNs(unknownNs)} of the window; the value excludes that time`);
  const isCondition = segments.every(({ seen }) => seen === null || typeof seen === 'boolean');
  const quantile = QUANTILES[planned.form];
  const measured =
    quantile !== undefined
      ? measureStatistic(planned, quantile, segments, context, clock)
      : isCondition
        ? measureCondition(planned, fullWindow, context)
        : countChanges(readAllSegments(planned.expression, fullWindow, context));
  const status = isCutOff || unknownNs > 0 ? 'partial' : 'exact';
  return { status, ...measured, window: span, notes: [...notes, ...measured.notes] };
}

/** A derived signal over a latency must be computed from individual packets, like the latency itself. */
export function withInlinedSignals(planned: PlannedMeasure): PlannedMeasure {
  return { ...planned, expression: inlineDerivedSignals(planned.expression) };
}

/** Converts bounds to the unit of a measure. JSON has no infinity, so an open end is null. */
function toMeasureBounds({ low, high }: Omit<Bounds, 'seen'>, factor: number): NonNullable<MeasureResult['bounds']> {
  const convert = (bound: number): number | null =>
    Number.isFinite(bound) ? Number((bound * factor).toPrecision(15)) : null;
  return [convert(low), convert(high)];
}

/** Computes `time`, `longest` (both in seconds), `percent` and `count` over the periods in which a condition is true. */
function measureCondition(planned: PlannedMeasure, window: TimeSpan, context: CheckContext): MeasuredValue {
  const truth = readTruth(planned.expression, true, window, context);
  const n = truth.seen.length;
  const base = { notes: [], window: null, n };
  if (planned.form === 'count') {
    return { ...base, value: n, bounds: toMeasureBounds(getEpisodes(truth), 1), unit: '', resolution: 0 };
  }
  const bounds = planned.form === 'longest' ? getLongest(truth) : getTotal(truth);
  // This is the typical error, not the worst case. The timing errors of episodes are independent.
  const errorNs =
    getSlowestNs(planned.expression, context) * Math.sqrt(planned.form === 'longest' ? 1 : Math.max(1, n));
  if (planned.form === 'percent') {
    // Missing data does not count as false.
    const lengthNs = window.toNs - window.fromNs;
    const observedToNs = Math.min(window.toNs, context.times.endNs);
    const knownNs =
      observedToNs - window.fromNs - sumBy(truth.unknown, ({ fromNs, toNs }) => Math.min(toNs, observedToNs) - fromNs);
    if (knownNs <= 0) return createUnknownValue('the condition had no value in this window');
    const [value, resolution] = [(100 * bounds.seen) / knownNs, Math.min(100, (100 * errorNs) / knownNs)];
    return { ...base, value, bounds: toMeasureBounds(bounds, 100 / lengthNs), unit: '%', resolution };
  }
  const time = { ...base, value: bounds.seen / 1e9, unit: 's', resolution: errorNs / 1e9 };
  const cutOff = explainCutOff(planned, truth, window, context);
  if (cutOff === undefined) return { ...time, bounds: toMeasureBounds(bounds, 1e-9) };
  return { ...time, bounds: toMeasureBounds({ ...bounds, high: Infinity }, 1e-9), status: 'partial', notes: [cutOff] };
}

/**
 * The window of `of` ends when a fault starts or ends. An episode that continues into a fault is longer than its measured
 * part. One that only the end of a fault has stopped is not a failover, and would be longer with a longer fault.
 */
function explainCutOff(
  planned: PlannedMeasure,
  { seen, may }: Truth,
  { fromNs: startNs, toNs: endNs }: TimeSpan,
  context: CheckContext,
): string | undefined {
  const [{ times }, last] = [context, seen.at(-1)];
  if (planned.window.endsAtNextFault !== true || last === undefined || endNs >= times.endNs) return undefined;
  const faults = [...times.steps.values()].flatMap(({ active }) => active).filter(({ fromNs }) => fromNs <= endNs);
  if (last.toNs === endNs && faults.some(({ toNs }) => endNs < toNs)) {
    return 'another fault ended the window while the condition was still true';
  }
  // A packet that is lost by chance at the end does not undo a failover.
  const isOutage =
    (context.getDirection(planned) ?? 'lower') === 'lower' && last.toNs - last.fromNs > (endNs - startNs) / 2;
  const mayLastToEnd = may.some(({ fromNs, toNs }) => fromNs < last.toNs && toNs >= endNs);
  return isOutage && mayLastToEnd && faults.some(({ toNs }) => toNs === endNs)
    ? 'the condition lasted until the fault ended, so this is not a failover. Make the fault longer'
    : undefined;
}

/** Computes `count` for a value that is not a condition. */
function countChanges(segments: readonly Segment[]): MeasuredValue {
  const count = (values: readonly unknown[]): number =>
    values.filter((value, i) => i > 0 && value !== values[i - 1]).length;
  const value = count(segments.flatMap(({ seen }) => seen ?? []));
  const low = count(segments.flatMap(({ possible }) => (possible.length === 1 ? (possible[0] ?? []) : [])));
  const isTracked = segments.every(({ possible }) => possible.length <= 2 && !possible.includes(null));
  // A change at either edge may lie on the other side.
  const edgeCount = [segments[0], segments.at(-1)].filter((segment) => segment?.possible.length !== 1).length;
  const bounds = [low, isTracked ? Math.max(value, low + edgeCount) : null] as const;
  return { value, bounds, unit: '', resolution: 0, n: 0, notes: [], window: null };
}

/** Quantiles are time-weighted: the signal was at or below the result for that fraction of the known time. */
function measureStatistic(
  planned: PlannedMeasure,
  fraction: number,
  segments: readonly Segment[],
  context: CheckContext,
  clock: ClockName,
): MeasuredValue {
  const known = segments.filter(({ seen }) => typeof seen === 'number');
  if (known.length === 0) return createUnknownValue('the expression had no numeric value in this window');
  const getQuantile = (parts: readonly Segment[], select: (segment: Segment) => number): number => {
    const sorted = parts
      .map((segment) => ({ value: select(segment), weightNs: segment.toNs - segment.fromNs }))
      .sort((a, b) => (a.value === b.value ? 0 : a.value - b.value));
    let restNs = fraction === 0 ? 0 : sumBy(sorted, ({ weightNs }) => weightNs) * fraction;
    return (sorted.find(({ weightNs }) => (restNs -= weightNs) <= 0) ?? sorted.at(-1))?.value ?? NaN;
  };
  const [low, high] = [getQuantile(segments, getLowest), getQuantile(segments, getHighest)];
  const unit = getExpressionUnit(planned.expression, context.histories);
  return {
    value: getQuantile(known, ({ seen }) => Number(seen)) * unit.factor,
    bounds: toMeasureBounds({ low, high }, unit.factor),
    unit: unit.unit,
    resolution: null,
    n: segments.filter(({ seen }, i) => typeof seen === 'number' && seen !== segments[i - 1]?.seen).length,
    window: null,
    notes: [...getPerSecondNotes(withInlinedSignals(planned), context), ...getWarpClockNotes(unit, clock)],
  };
}

const getLowest = ({ possible }: Pick<Segment, 'possible'>): number =>
  minOf(possible.map((value) => Number(value ?? -Infinity)));
const getHighest = ({ possible }: Pick<Segment, 'possible'>): number =>
  maxOf(possible.map((value) => Number(value ?? Infinity)));

/** Computes `value` at the end of its window. With `at`, the window is a single point in time. */
function measurePointValue(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasuredValue {
  const boundary = resolveBoundary(planned.window.to, context.times);
  if (!boundary.found) return createUnknownValue(boundary.reason);
  const atNs = boundary.atNs;
  const window = { fromNs: atNs, toNs: atNs };
  if (atNs > context.times.endNs) return createUnknownValue('the run ended before this time');
  const { expression } = planned;
  const isEarlier = expression.type === 'earlier' && expression.at !== undefined;
  const moment = isEarlier ? readValueAt(expression.of, expression.at, context) : readMoment(expression, atNs, context);
  const { seen: value, possible } = moment;
  if (value === null) return createUnknownValue(explainMissingValue(planned.expression, context, atNs), window);
  const isPartial = typeof value === 'number' ? possible.includes(null) : possible.length > 1;
  const base = { resolution: null, n: 1, window, status: isPartial ? 'partial' : 'exact' } as const;
  const notes = isPartial ? ['the value may have changed between the last sample and this time'] : [];
  if (typeof value !== 'number') return { ...base, value, unit: '', notes };
  const unit = getExpressionUnit(planned.expression, context.histories);
  return {
    ...base,
    value: value * unit.factor,
    bounds: toMeasureBounds({ low: getLowest(moment), high: getHighest(moment) }, unit.factor),
    unit: unit.unit,
    notes: [...notes, ...getWarpClockNotes(unit, clock)],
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
function measureConvergence(planned: PlannedMeasure, context: CheckContext, clock: ClockName): MeasuredValue {
  const { text: id, window } = planned;
  const boundary = resolveBoundary(window.from, context.times);
  if (!boundary.found) return createUnknownValue(boundary.reason);
  const found = boundary.atNs === Infinity ? undefined : findConvergence(planned, context);
  if (found === undefined) return createUnknownValue(`no fault or action started or ended at ${window.text}`);
  const { span, outcome, fullNs, resolutionNs } = found;
  if (fullNs === null) {
    const period = `the ${formatNs(span.toNs - span.fromNs)} from ${window.text} to the next event or the end of the run`;
    if (outcome === 'unknown') return createUnknownValue(`${id} has incomplete data for ${period}`, span);
    const status = STATUS_BY_OUTCOME[outcome] ?? 'unknown';
    return { ...createUnknownValue(explainMissingConvergence(id, outcome, period), span), status };
  }
  const notes = clock === 'warp' ? [WARP_CLOCK_NOTE] : [];
  return {
    value: fullNs / 1e9,
    bounds: toMeasureBounds({ low: Math.max(0, fullNs - resolutionNs), high: fullNs }, 1e-9),
    unit: 's',
    resolution: resolutionNs / 1e9,
    n: 1,
    window: span,
    notes,
  };
}

/** Returns the reaction to the event that a `convergence` measure names, or undefined if there was no such event. */
export function findConvergence(
  { text: id, window }: PlannedMeasure,
  context: CheckContext,
):
  (Pick<FlowConvergence, 'outcome' | 'firstNs' | 'fullNs' | 'resolutionNs'> & { readonly span: TimeSpan }) | undefined {
  const isStart = window.from.edge === 'start';
  const stepId =
    window.from.of === LAST_FAULT ? findLastFaultStep(window.from.edge, context.times)?.id : window.from.of;
  const event = context
    .routing()
    .events.filter(({ causes }) => causes.some(({ step, kind }) => step === stepId && (isStart || kind !== 'failing')))
    .at(isStart ? 0 : -1);
  if (event === undefined) return undefined;
  const isObserver = context.routing().routeObservers.includes(id);
  const computeConvergence = isObserver ? computeTableConvergence : computeFlowConvergence;
  return { ...computeConvergence(id, event, context), span: { fromNs: event.fromNs, toNs: event.toNs } };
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
