import { messageOf } from '../errors.ts';
import type { PlannedMeasure } from '../plan/plan.ts';
import type { ClockName } from '../record/run-file.ts';
import type { SignalValue } from '../scenario/expression/ast.ts';
import type { CheckContext } from './check-context.ts';
import {
  flowConvergence,
  whyNotConverged,
  type ConvergenceOutcome,
} from './convergence/flow-convergence.ts';
import { tableConvergence } from './convergence/table-convergence.ts';
import { answeredShare, latencyFigure, perSecondNotes } from './latency-measures.ts';
import { missingResultNotes } from './request-failures.ts';
import { everKnown, unknownText, valueAt } from './signal-history.ts';
import { signalsOf } from '../scenario/expression/evaluate.ts';
import { shownUnit, type ShownUnit } from './shown-unit.ts';
import {
  expressionAt,
  longestNs,
  resolutionOf,
  spansWhere,
  stretchesOf,
  totalNs,
  type Span,
  type Stretch,
} from './truth.ts';
import type { MeasureResult, MeasureStatus } from './result.ts';
import { resolveEdge, resolveWindow } from './windows.ts';
import { textOfNs, listText } from './words.ts';

type Figure = Pick<MeasureResult, 'value' | 'unit' | 'resolution' | 'n' | 'notes' | 'window'> &
  Partial<Pick<MeasureResult, 'unknownNs' | 'status' | 'answered'>>;

export const WARP_NOTE = 'warp clock: this value excludes CPU and disk time';

/** A figure needs no verdict; it says how exactly it is known, from how much, and what is missing. */
export function measure(
  planned: PlannedMeasure,
  context: CheckContext,
  clock: ClockName,
): MeasureResult {
  const base = {
    name: planned.name,
    form: planned.form,
    text: planned.text,
    windowText: planned.window.text,
    status: 'exact' as const,
    ...(planned.better !== undefined && { better: planned.better }),
  };
  try {
    const figure = figureOf(planned, context, clock);
    const { window, notes } = figure;
    const missing = window === null ? [] : missingResultNotes(planned.expression, window, context);
    const answered =
      figure.answered ?? (window === null ? undefined : answeredShare(planned, window, context));
    const isPartial = figure.value !== null && missing.length > 0;
    return {
      ...base,
      unknownNs: 0,
      ...figure,
      ...(answered !== undefined && { answered }),
      ...(isPartial && { status: 'partial' }),
      notes: [...notes, ...missing],
    };
  } catch (error) {
    const message = messageOf(error);
    return {
      ...base,
      unknownNs: 0,
      ...noFigure(`internal error in this measure: ${message}`, null),
    };
  }
}

function figureOf(planned: PlannedMeasure, context: CheckContext, clock: ClockName): Figure {
  if (planned.form === 'value') return valueFigure(planned, context, clock);
  if (planned.form === 'convergence') return convergenceFigure(planned, context, clock);
  const window = resolveWindow(planned.window, context.times);
  if (!window.found) return noFigure(window.why, null);
  const { endNs } = context.times;
  const span = { fromNs: window.fromNs, toNs: Math.min(window.toNs, endNs) };
  const latency = latencyFigure(planned, span, context);
  const never = latency === undefined ? neverKnown(planned, context, span) : undefined;
  if (never !== undefined) return noFigure(never, span);
  const stretches = stretchesOf(planned.expression, context.histories, { ...span, endNs });
  const notes: string[] = [];
  if (window.toNs > endNs) notes.push('the run ended before the end of the window');
  if (latency !== undefined) {
    const unit = shownUnit(planned.expression, context.histories);
    const warp = latency.value === null ? [] : warpNotes(unit, clock);
    const status = window.toNs > endNs && latency.value !== null ? 'partial' : latency.status;
    return { ...latency, status, window: span, notes: [...notes, ...latency.notes, ...warp] };
  }
  const unknownNs = totalNs(spansWhere(stretches, (value) => value === null));
  const resolutionNs = resolutionOf(planned.expression, context.histories);
  if (unknownNs > resolutionNs) {
    notes.push(`no data for ${textOfNs(unknownNs)} of the window; the value excludes that time`);
  }
  const inDoubtNs = window.toNs - span.toNs + (unknownNs > resolutionNs ? unknownNs : 0);
  const status = inDoubtNs > 0 ? 'partial' : 'exact';
  const ofTime = timeFigure(planned, stretches, resolutionNs);
  if (ofTime === undefined) {
    const figure = rangeFigure(planned, stretches, context, clock);
    return { status, ...figure, window: span, notes: [...notes, ...figure.notes] };
  }
  return {
    ...ofTime,
    status,
    window: span,
    unknownNs: inDoubtNs,
    notes: [...notes, ...ofTime.notes],
  };
}

/** time, longest (in s) and count: of the stretches in which it is true. */
function timeFigure(
  { form }: PlannedMeasure,
  stretches: readonly Stretch[],
  resolutionNs: number,
): Figure | undefined {
  const spans = spansWhere(stretches, (value) => value === true);
  const n = spans.length;
  const base = { notes: [], window: null, n };
  switch (form) {
    case 'time': {
      const resolution = (resolutionNs * Math.sqrt(Math.max(1, n))) / 1e9;
      return { ...base, value: totalNs(spans) / 1e9, unit: 's', resolution };
    }
    case 'longest':
      return { ...base, value: longestNs(spans) / 1e9, unit: 's', resolution: resolutionNs / 1e9 };
    case 'count':
      return { ...base, value: countOf(stretches, n), unit: '', resolution: 0 };
    default:
      return undefined;
  }
}

/** A condition is counted each time it comes to hold; anything else each time it changes. */
function countOf(stretches: readonly Stretch[], episodes: number): number {
  const known = stretches.filter((stretch) => stretch.value !== null);
  if (known.every((stretch) => typeof stretch.value === 'boolean')) return episodes;
  return known.filter((stretch, i) => i > 0 && known[i - 1]?.value !== stretch.value).length;
}

function rangeFigure(
  planned: PlannedMeasure,
  stretches: readonly Stretch[],
  context: CheckContext,
  clock: ClockName,
): Figure {
  const unit = shownUnit(planned.expression, context.histories);
  const numbers = stretches.flatMap(({ value, fromNs, toNs }) =>
    typeof value === 'number' ? [{ value, weightNs: toNs - fromNs }] : [],
  );
  if (numbers.length === 0)
    return noFigure('the expression had no numeric value in this window', null);
  const value = pick(planned.form, numbers);
  return {
    value: value * unit.factor,
    unit: unit.unit,
    resolution: null,
    n: numbers.length,
    window: null,
    notes: [...perSecondNotes(planned, context), ...warpNotes(unit, clock)],
  };
}

interface Weighted {
  readonly value: number;
  readonly weightNs: number;
}

/** Quantiles are by time: the value that the signal was at or below for that share of the known window. */
function pick(form: PlannedMeasure['form'], numbers: readonly Weighted[]): number {
  const sorted = [...numbers].sort((a, b) => a.value - b.value);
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
    case 'count':
    case 'longest':
    case 'value':
    case 'convergence':
      throw new Error(`'${form}' is not a statistic over a window`);
    default:
      return form satisfies never;
  }
}

function quantile(sorted: readonly Weighted[], share: number): number {
  const all = sorted.reduce((sum, { weightNs }) => sum + weightNs, 0);
  let sum = 0;
  for (const { value, weightNs } of sorted) {
    sum += weightNs;
    if (sum >= all * share) return value;
  }
  return sorted.at(-1)?.value ?? NaN;
}

/** `value`: at the end of its window, which is a moment when it was written with `at`. */
function valueFigure(planned: PlannedMeasure, context: CheckContext, clock: ClockName): Figure {
  const edge = resolveEdge(planned.window.to, context.times);
  if (!edge.found) return noFigure(edge.why, null);
  const atNs = edge.atNs;
  const window = { fromNs: atNs, toNs: atNs };
  if (atNs > context.times.endNs) return noFigure('the run ended before this time', null);
  const value = expressionAt(planned.expression, context.histories, atNs);
  if (value === null) {
    const missing = signalsOf(planned.expression).filter(
      (path) => valueAt(context.histories.get(path), atNs) === null,
    );
    return noFigure(`${listText(missing)} had no value at this time`, window);
  }
  const unit = shownUnit(planned.expression, context.histories);
  return {
    value: shown(value, unit),
    unit: typeof value === 'number' ? unit.unit : '',
    resolution: null,
    n: 1,
    window,
    notes: typeof value === 'number' ? warpNotes(unit, clock) : [],
  };
}

const STATUS_BY_OUTCOME: Readonly<Partial<Record<ConvergenceOutcome, MeasureStatus>>> = {
  unaffected: 'no-change',
  'no-reroute': 'no-reroute',
  unsettled: 'not-converged',
};

/** Of the first edge of a step, or of its last one. */
function convergenceFigure(
  { text: id, window }: PlannedMeasure,
  context: CheckContext,
  clock: ClockName,
): Figure {
  const edge = resolveEdge(window.from, context.times);
  if (!edge.found) return noFigure(edge.why, null);
  const isStart = window.from.edge === 'start';
  const event = context
    .routing()
    .events.filter(({ causes }) =>
      causes.some(({ step, kind }) => step === window.from.of && (isStart || kind !== 'failing')),
    )
    .at(isStart ? 0 : -1);
  if (event === undefined || edge.atNs === Infinity)
    return noFigure(`no fault or action started or ended at ${window.text}`, null);
  const span = { fromNs: event.fromNs, toNs: event.toNs };
  const converge = context.histories.has(`${id}.way`) ? flowConvergence : tableConvergence;
  const { outcome, fullNs, resolutionNs } = converge(id, event, context);
  if (fullNs === null) {
    const watched = `the ${textOfNs(span.toNs - span.fromNs)} from ${window.text} to the next event or the end of the run`;
    if (outcome === 'unknown') return noFigure(`${id} has incomplete data for ${watched}`, span);
    const status = STATUS_BY_OUTCOME[outcome] ?? 'unknown';
    return { ...noFigure(whyNotConverged(id, outcome, watched), span), status };
  }
  const notes = clock === 'warp' ? [WARP_NOTE] : [];
  return {
    value: fullNs / 1e9,
    unit: 's',
    resolution: resolutionNs / 1e9,
    n: 1,
    window: span,
    notes,
  };
}

function shown(value: NonNullable<SignalValue>, unit: ShownUnit): number | boolean | string {
  return typeof value === 'number' ? value * unit.factor : value;
}

function warpNotes(unit: ShownUnit, clock: ClockName): readonly string[] {
  return unit.isLatency && clock === 'warp' ? [WARP_NOTE] : [];
}

function neverKnown(
  planned: PlannedMeasure,
  context: CheckContext,
  span: Span,
): string | undefined {
  const never = signalsOf(planned.expression).filter(
    (path) => !everKnown(context.histories.get(path), span.fromNs, span.toNs),
  );
  if (never.length === 0) return undefined;
  return `${unknownText(never, context.histories, span.toNs)} had no value in this window`;
}

function noFigure(why: string, window: Span | null): Figure {
  return { value: null, status: 'unknown', unit: '', resolution: null, n: 0, notes: [why], window };
}
