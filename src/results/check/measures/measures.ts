import { maxOf } from '../../../base/collections/lists.ts';
import type { TimeSpan } from '../../../base/collections/time-span.ts';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import type { PlannedMeasure } from '../../../experiment/plan/plan.ts';
import { getSignalPaths } from '../../../input/scenario/expression/evaluate.ts';
import { toBounds } from '../../../input/scenario/expression/partial-value.ts';
import { endBeforeFault } from '../bounds/answer-times.ts';
import type { Episodes } from '../bounds/episodes.ts';
import { getUnseenDoubt, withEndlessOutages, withUnseenOutages } from '../bounds/ledger-totals.ts';
import type { Segment } from '../bounds/segments.ts';
import { listSlowerLogs } from '../bounds/slower-requests.ts';
import { readAllSegments, readSegments } from '../bounds/truth.ts';
import { explainMissingData, type CheckContext } from '../check-context.ts';
import type { Doubt } from '../doubt.ts';
import { explainAnonymousValues, explainEarlierValues } from '../explain/earlier-notes.ts';
import { describeComputations, explainDoubt } from '../explain/explain-doubt.ts';
import { getInconclusiveRequestNotes } from '../explain/request-failures.ts';
import { formatNs } from '../../../base/text/format.ts';
import { isWidenedByWaits, preventPass, type Estimate } from '../limit.ts';
import { withoutStrayLosses } from '../lossy-paths.ts';
import type { MeasureResult } from '../result.ts';
import { totalNs } from '../time-spans.ts';
import { resolveWindow } from '../windows.ts';
import { measureCondition } from './condition-measures.ts';
import { measureConvergence } from './convergence-measure.ts';
import { getAnsweredRatio, getQuantile, measureLatency, withInlinedSignals } from './latency-measures.ts';
import { formatBounds, getUnitFactor, toEstimate } from './measure-bounds.ts';
import { createUnknownValue, listEarlyEnd, type Measurement } from './measurement.ts';
import { countChanges, measurePointValue, measureStatistic } from './value-measures.ts';

/** A measure gets a note if the computation that the warp clock missed would raise it by this factor. */
const NOTABLE_FACTOR = 1.5;

export interface EstimatedMeasure {
  readonly result: MeasureResult;
  readonly estimate: Estimate;
  /** Set for `time` and `longest`. */
  readonly episodes: Episodes | undefined;
}

/**
 * Evaluates one measure, a metric that the scenario defines under `measure:`. The result has no pass or fail, but
 * states its bounds, resolution, sample count and missing data.
 */
export function evaluateMeasure(planned: PlannedMeasure, context: CheckContext): MeasureResult {
  const { result, estimate } = estimateMeasure(planned, context);
  const getHigh = ({ value }: Estimate): number => toBounds(value)?.max ?? NaN;
  const isTooLow = listSlowerLogs(getSignalPaths(withInlinedSignals(planned).expression), context).some(
    (log) => getHigh(estimateMeasure(planned, log).estimate) > NOTABLE_FACTOR * Math.abs(getHigh(estimate)),
  );
  if (!isTooLow) return result;
  const note = `too low: ${describeComputations(context.computations ?? [])}. Use --clock real`;
  return { ...result, notes: [...result.notes, note] };
}

/** Evaluates a measure for a check. */
export function estimateMeasure(planned: PlannedMeasure, context: CheckContext): EstimatedMeasure {
  const { name, form, text } = planned;
  const better = context.getDirection(planned);
  const { estimate: own, widenings = [], episodes, ...measured } = measureSafely(planned, context);
  const result: MeasureResult = {
    name,
    form,
    text,
    windowText: planned.window.text,
    status: 'exact',
    ...(better !== undefined && { better }),
    ...measured,
  };
  const sampled = own ?? toEstimate(result);
  const estimate = { doubt: getDefaultDoubt(result), ...sampled, widenings: [...widenings, ...sampled.widenings] };
  const hasSlowAnswers = isWidenedByWaits(estimate, (result.resolution ?? 0) / getUnitFactor(result));
  return { result: { ...result, ...(hasSlowAnswers && { hasSlowAnswers }) }, estimate, episodes };
}

function getDefaultDoubt(result: MeasureResult): Doubt {
  const { form, value, status, window, notes } = result;
  if (value === null || window === null) return { type: 'unavailable', reason: notes[0] ?? 'it has no value' };
  const isComplete = form === 'convergence' || (status === 'exact' && result.bounds?.includes(null) !== true);
  return { type: 'imprecise', range: formatBounds(result), incompleteIn: isComplete ? undefined : window };
}

function measureSafely(planned: PlannedMeasure, context: CheckContext): Measurement {
  try {
    const measured = withUnseenOutage(measure(planned, context), planned, context);
    return withContextNotes(withEndlessOutage(measured, planned, context), planned, context);
  } catch (error) {
    return createUnknownValue(`internal error in this measure: ${errorMessage(error)}`);
  }
}

function withContextNotes(measured: Measurement, planned: PlannedMeasure, context: CheckContext): Measurement {
  const { expression } = planned;
  const { window, value, notes } = measured;
  if (window === null) return measured;
  const missing = getInconclusiveRequestNotes(expression, window, context);
  const answered = measured.answered ?? getAnsweredRatio(planned, window, context);
  const earlier = [
    ...explainEarlierValues(expression, context),
    ...explainAnonymousValues(expression, window, context),
  ];
  return {
    ...measured,
    ...(answered !== undefined && { answered }),
    ...(value !== null && missing.length > 0 && { status: 'partial' }),
    notes: [...earlier, ...notes, ...missing],
    // A bare `problem` signal has a value even for a request without a result.
    ...(planned.form === 'value' && {
      widenings: [
        ...missing.map((reason) => preventPass({ type: 'unavailable', reason })),
        ...(measured.widenings ?? []),
      ],
    }),
  };
}

/** The maximum of a ledger's `outage` has the resolution and the upper bound of a `longest` outage. */
function withUnseenOutage(measured: Measurement, planned: PlannedMeasure, context: CheckContext): Measurement {
  const { bounds, value, unit } = measured;
  if (planned.form !== 'max' || bounds === undefined) return measured;
  const paths = getSignalPaths(planned.expression);
  const unseen = withUnseenOutages(paths, 'withLongestUnseen', context);
  const high = unseen && measure(planned, unseen).bounds?.[1];
  if (typeof high !== 'number' || bounds[1] === null) return measured;
  const resolutionNs = maxOf(paths.map((path) => context.histories.get(path)?.client?.resolutionNs ?? 0));
  const resolution = resolutionNs * getUnitFactor({ unit });
  return {
    ...measured,
    bounds: [bounds[0], Math.max(bounds[1], high)],
    resolution,
    ...(high - bounds[1] > resolution && getUnseenDoubt(paths, context).type === 'wait' && { hasSlowAnswers: true }),
    ...(value === 0 && bounds[1] === 0 && { hasCleanSamples: true }),
  };
}

/** The maximum of a ledger's `outage` is only a lower bound if that outage outlasted the run. */
function withEndlessOutage(measured: Measurement, planned: PlannedMeasure, context: CheckContext): Measurement {
  const { bounds, value, notes } = measured;
  if (planned.form !== 'max' || bounds === undefined || context.times.reason !== 'completed') return measured;
  const endless = withEndlessOutages(getSignalPaths(planned.expression), context);
  if (endless === undefined || measure(planned, endless).value === value) return measured;
  const doubt = { type: 'cut-off', by: 'run' } as const;
  const open = { ...measured, status: 'partial', bounds: [bounds[0], null] } as const;
  return {
    ...open,
    notes: [explainDoubt(doubt, planned.expression, context), ...notes],
    estimate: { ...toEstimate({ ...open, form: planned.form }), doubt },
  };
}

function measure(planned: PlannedMeasure, context: CheckContext): Measurement {
  const { times } = context;
  if (planned.form === 'value') return measurePointValue(planned, context);
  if (planned.form === 'convergence') {
    const measured = measureConvergence(planned, context);
    return {
      ...measured,
      widenings: [...listEarlyEnd(planned.form, measured.window?.toNs ?? 0, times), ...(measured.widenings ?? [])],
    };
  }
  const window = resolveWindow(planned.window, times);
  if (!window.found) return createUnknownValue(window.reason);
  const { fromNs, toNs } = endBeforeFault(planned.expression, withoutExtension(planned, window, context), context);
  const observed = { fromNs, toNs: Math.min(toNs, times.endNs) };
  const measured =
    measureLatency(withInlinedSignals(planned), { fromNs, toNs }, context) ??
    measureSignals(planned, { fromNs, toNs }, observed, context);
  const isCutOff = toNs > times.endNs && measured.value !== null;
  return {
    ...measured,
    ...(isCutOff && { status: 'partial', notes: ['the run ended before the end of the window', ...measured.notes] }),
    window: observed,
    widenings: [...listEarlyEnd(planned.form, toNs, times), ...(measured.widenings ?? [])],
  };
}

/** The quiet time of an extended recovery would dilute a percentage or a percentile, so that almost any limit passes. */
function withoutExtension({ form }: PlannedMeasure, { fromNs, toNs }: TimeSpan, { times }: CheckContext): TimeSpan {
  const { extendedFromNs = Infinity } = times;
  const isDiluted = form === 'percent' || (getQuantile(form) !== undefined && form !== 'min' && form !== 'max');
  return { fromNs, toNs: isDiluted && fromNs < extendedFromNs ? Math.min(toNs, extendedFromNs) : toNs };
}

function measureSignals(
  planned: PlannedMeasure,
  window: TimeSpan,
  observed: TimeSpan,
  context: CheckContext,
): Measurement {
  const noDataReason = explainMissingData(planned.expression, context, observed);
  if (noDataReason !== undefined) return createUnknownValue(noDataReason);
  const segments = readSegments(planned.expression, window, context);
  const measured = measureSegments(planned, window, segments, context);
  const unknownNs = totalNs(segments.filter(({ seen, fromNs }) => seen === null && fromNs < observed.toNs));
  if (unknownNs === 0) return measured;
  const note = `no data for ${formatNs(unknownNs)} of the window; the value excludes that time`;
  return { status: 'partial', ...measured, notes: [note, ...measured.notes] };
}

function measureSegments(
  planned: PlannedMeasure,
  window: TimeSpan,
  segments: readonly Segment[],
  context: CheckContext,
): Measurement {
  const quantile = getQuantile(planned.form);
  if (quantile !== undefined) return measureStatistic(planned, quantile, segments, context);
  if (segments.every(({ seen }) => seen === null || typeof seen === 'boolean'))
    return measureOutages(planned, window, context);
  return countChanges(planned, readAllSegments(planned.expression, window, context), context);
}

/** A measure with `of` asks for the effect of one event, so the usual loss of the links is no part of it. */
function measureOutages(planned: PlannedMeasure, window: TimeSpan, context: CheckContext): Measurement {
  const { endsAtNextFault, from } = planned.window;
  if (!endsAtNextFault || planned.form === 'percent' || window.toNs === Infinity)
    return measureCondition(planned, window, context);
  const { log, notes } = withoutStrayLosses(planned.expression, from, window, context);
  const measured = measureCondition(planned, window, log);
  return { ...measured, notes: [...measured.notes, ...notes] };
}
