import { maxOf } from '../../base/collections/lists.ts';
import { formatCount, formatMeasure, formatNs, formatDecimal } from '../../base/text/format.ts';
import { formatBounds } from '../check/measures/measure-bounds.ts';
import {
  formatBoundedValue,
  formatRange,
  getBound,
  getRange,
  selectRange,
  type Precision,
  type ValueRange,
} from './bounded-value.ts';
import type { ReportCheck, ReportMeasure, ReportRun, ReportSpan } from './report.ts';

/** Value formatting that all report formats share. */

/** Converts nanoseconds to milliseconds, with nanosecond precision. */
export function toMs(ns: number): number {
  return Math.round(ns) / 1e6;
}

/** Converts nanoseconds to milliseconds, rounded to a microsecond to keep the HTML report small. */
export function toRoundedMs(ns: number): number {
  return Math.round(ns / 1e3) / 1e3;
}

export function formatMs(ms: number): string {
  return formatNs(ms * 1e6);
}

/**
 * Formats a check's margin, which is the distance between the observed value and its limit. Examples: '+4.2 s in
 * total', '-1 episode'.
 */
export function formatMargin(margin: ReportCheck['margin']): string {
  if (margin === null) return '';
  const sign = margin.value > 0 ? '+' : '';
  const suffix = { longest: ' for the longest episode', total: ' in total', within: '', episodes: '' }[margin.of];
  if (margin.unit === 'episodes') {
    const plural = Math.abs(margin.value) === 1 ? 'episode' : 'episodes';
    return `${sign}${margin.value} ${plural}`;
  }
  return `${sign}${formatMs(margin.value)}${suffix}`;
}

/** Formats a span, for example '61.2 s to 69.3 s'. */
export function formatSpanMs({ fromMs, toMs }: ReportSpan): string {
  const formatTime = (ms: number): string => `${formatDecimal(ms / 1e3, 2)} s`;
  const [from, to] = [formatTime(fromMs), formatTime(toMs)];
  return from === to ? from : `${from} to ${to}`;
}

/** Lists the first few violations and counts the rest. */
export function formatViolationTimes(violations: readonly ReportSpan[], maxShown = 3): string {
  const shown = violations.slice(0, maxShown).map(formatSpanMs);
  const omittedCount = violations.length - shown.length;
  return shown.join(', ') + (omittedCount > 0 ? `, and ${omittedCount} more` : '');
}

/**
 * Formats a check's budget (the violations that it tolerates) with the observed values. Example: 'longest 4.1 s (limit
 * 4 s), total 31 s (limit 20 s), 6 episodes (limit 5)'.
 */
export function formatBudget(budget: ReportCheck['budget']): string {
  return budget
    .map((limit) => {
      const label = limit.of === 'longest' || limit.of === 'total' ? `${limit.of} ` : '';
      return label + formatValueWithLimit(limit);
    })
    .join(', ');
}

/** Formats an observed value with its limit: '35 s (limit 5 s)', '0 s (or up to 6 s; limit 5 s)', '6 episodes (limit 5)'. */
export function formatValueWithLimit(use: ReportCheck['budget'][number]): string {
  const { unit, observed, allowed } = use;
  if (unit === 'episodes') return `${formatCount(observed ?? 0, 'episode')} (limit ${allowed})`;
  const limit = `limit ${formatMs(allowed)}`;
  if (observed === null) return `not reached (${limit})`;
  return formatMs(observed) + formatRange({ value: observed, range: getBudgetRange(use) }, formatMs, limit);
}

/** Like `selectRange`, but takes nanoseconds and returns milliseconds. */
export function selectRangeMs(
  valueNs: number,
  [lowNs, highNs]: ValueRange,
  { resolution, hasSlowAnswers }: Precision,
): [number, number] | undefined {
  const range = selectRange(valueNs / 1e9, [lowNs / 1e9, highNs / 1e9], {
    resolution: resolution / 1e9,
    hasSlowAnswers,
  });
  return range && [toMs(range[0] * 1e9), toMs(range[1] * 1e9)];
}

/** Returns the range of a time that a check limits, if the outputs must show it. */
export function getBudgetRange({
  unit,
  observed,
  bounds,
  resolution,
  hasSlowAnswers,
}: ReportCheck['budget'][number]): ValueRange | undefined {
  if (unit !== 'ms' || observed === null || bounds === undefined || bounds[1] === null) return undefined;
  const range = selectRange(observed / 1e3, [bounds[0] / 1e3, bounds[1] / 1e3], {
    resolution: resolution / 1e3,
    hasSlowAnswers,
  });
  return range && [range[0] * 1e3, range[1] * 1e3];
}

/** Returns how far the true value of a measure can be from its value. The resolution covers a state that was too short to see. */
export function getUncertainty({ value, bounds = [null, null], resolution }: ReportMeasure): number {
  const errors = typeof value === 'number' ? bounds.map((bound) => Math.abs((bound ?? value) - value)) : [];
  return maxOf([resolution ?? 0, ...errors]);
}

/**
 * Formats the uncertainty of a measure as '± 10 ms'. Returns '' if it is exact, has an open bound, or shows its range.
 * A percentage has the same bounds as in a check, such as '(24 % to 27 %)'.
 */
export function formatResolution(measure: ReportMeasure): string {
  const { unit, bounds } = measure;
  if (bounds?.includes(null) === true || getRange(measure) !== undefined) return '';
  if (measure.form === 'percent') {
    const range = formatBounds(measure);
    return range === formatMeasure(measure) || measure.value === null ? '' : `(${range})`;
  }
  const shown = getUncertainty(measure);
  if (shown < 1e-9) return '';
  if (unit === 'ms' && shown >= 1000) return `± ${formatNs(shown * 1e6)}`;
  return unit === 's' ? `± ${formatNs(shown * 1e9)}` : `± ${formatDecimal(shown, 3)} ${unit}`.trimEnd();
}

/** Formats the value of a measure with its range, or its bound: '5.74 s', '0 s (or up to 5.15 s)', '≥ 12 s'. */
export function formatValueOrBound(measure: ReportMeasure): string {
  const range = getRange(measure);
  const bounded = range === undefined ? getBound(measure) : { value: Number(measure.value), range };
  return bounded === undefined ? formatMeasure(measure) : formatBoundedValue(bounded, measure.unit);
}

/** Formats a measure for a table: '5.74 s ± 2.6 ms (n = 7)'. A value read at one point in time has no sample count. */
export function formatMeasureCell(measure: ReportMeasure | undefined): string {
  if (measure === undefined) return '';
  const value = `${formatValueOrBound(measure)} ${formatResolution(measure)}`.trimEnd();
  return measure.form === 'value' ? value : `${value} (n = ${measure.n})`;
}

/** Returns, for example, 'host kernel, real time' or 'embedded kernel, warp clock'. */
export function formatKernelAndClock({ kernel, clock }: ReportRun): string {
  return `${kernel} kernel, ${clock === 'real' ? 'real time' : 'warp clock'}`;
}

/** Returns, for example, '10 min of lab time in 9.1 s (66x)'. */
export function formatRunSpeed({ durationMs, startupMs, wallMs }: ReportRun): string {
  const labMs = startupMs ?? durationMs;
  const labTime = `${formatMs(labMs)} of lab time`;
  if (wallMs === null || wallMs <= 0) return labTime;
  const ratio = labMs / wallMs;
  const speedup = ratio >= 2 ? ` (${formatDecimal(ratio, ratio >= 10 ? 0 : 1)}x)` : '';
  return `${labTime} in ${formatMs(wallMs)}${speedup}`;
}

/** Formats an ISO 8601 time, such as '2026-03-01 14:05 UTC'. */
export function formatUtcTime(isoTime: string): string {
  return `${isoTime.slice(0, 16).replace('T', ' ')} UTC`;
}

/** The words that follow a number of runs, as in '2 failed'. */
export const OUTCOME_COUNT_LABELS = {
  pass: 'passed',
  fail: 'failed',
  inconclusive: 'inconclusive',
  'not-clean': 'with failed cleanup',
} as const;

export const OUTCOME_LABELS: Readonly<Record<'pass' | 'fail' | 'inconclusive' | 'not-clean' | 'known', string>> = {
  pass: 'Pass',
  fail: 'Fail',
  inconclusive: 'Inconclusive',
  'not-clean': 'Cleanup failed',
  known: 'Expected failure',
};

/** Appends the period in which a change happened. Without `earliestMs`, its time is exact. */
export function withChangePeriod(text: string, earliestMs: number | undefined, atMs: number): string {
  if (earliestMs === undefined) return text;
  return `${text} (between ${formatDecimal(earliestMs / 1e3, 3)} s and ${formatDecimal(atMs / 1e3, 3)} s)`;
}
