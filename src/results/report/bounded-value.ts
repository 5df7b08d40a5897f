/** Values that are not exact: an outage that never ended has a bound, and one that slow answers may hide has a range. */
import { formatMeasure } from '../../base/text/format.ts';
import { getExactValue } from './measure-status.ts';
import type { StoredReport } from './report.ts';

export type BoundSide = 'lower' | 'upper';

export interface BoundedValue {
  readonly value: number;
  /** Set if the value is known from one side only. */
  readonly bound?: BoundSide | undefined;
  /** Set if the true value can be further away than the resolution explains. */
  readonly range?: ValueRange | undefined;
}

export type ValueRange = readonly [low: number, high: number];

/** A measure of a report has a `form`. In a history entry, the `definition` starts with it. */
type StoredMeasure = Pick<StoredReport['measures'][number], 'value' | 'status' | 'bounds' | 'hasSlowAnswers'> & {
  readonly form?: string;
  readonly definition?: string;
  readonly resolution?: number | null;
};

const getForm = ({ form, definition }: Pick<StoredMeasure, 'form' | 'definition'>): string | undefined =>
  form ?? definition?.split(':', 1)[0];

/** Returns true if the value would only have grown with the missing data, or with a longer run. */
export function isLowerBound(measure: Omit<StoredMeasure, 'value'>): boolean {
  const form = getForm(measure) ?? '';
  const isOpenMaximum = form === 'max' && measure.bounds?.[1] === null;
  return measure.status === 'partial' && (isOpenMaximum || ['time', 'longest', 'count'].includes(form));
}

/** Returns the bound of a measure that has no exact value, or undefined if it is exact or has no bound. */
export function getBound(measure: StoredMeasure): BoundedValue | undefined {
  const { value, status, bounds: [low, high] = [] } = measure;
  const hasOnlyLow = typeof low === 'number' && high === null;
  if (status === 'not-converged') return hasOnlyLow ? { value: low, bound: 'lower' } : undefined;
  if (status !== 'partial' || typeof value !== 'number') return undefined;
  if (isLowerBound(measure)) return { value, bound: 'lower' };
  if (hasOnlyLow) return { value: low, bound: 'lower' };
  return getForm(measure) === 'percent' && low === null && typeof high === 'number'
    ? { value: high, bound: 'upper' }
    : undefined;
}

/**
 * Each end of an outage lies between two samples, and another outage can hide between two more. Without `maxSeconds`, a
 * slow probe would show a long freeze as 0 s.
 */
const SAMPLING_ERROR = { resolutions: 3, maxSeconds: 3 };
/** A smaller error is not worth a range. */
const MIN_RANGE = { seconds: 0.1, ratio: 0.01 };

/** An outage that a sample has shown has a lower bound of 1 ns, which would be displayed as '0 µs'. */
const MIN_LOWER_BOUND_S = 1e-6;

/** What the evaluator knows about the bounds of a value. */
export interface Precision {
  readonly resolution: number;
  /** Whether slow answers have widened the bounds by more than the resolution. */
  readonly hasSlowAnswers?: boolean | undefined;
}

/** The only rule for when an output shows the range of a time next to its value. All numbers are in seconds. */
export function selectRange(
  value: number,
  [low, high]: ValueRange,
  { resolution, hasSlowAnswers }: Precision,
): ValueRange | undefined {
  const { resolutions, maxSeconds } = SAMPLING_ERROR;
  const samplingError = Math.max(resolution, hasSlowAnswers ? 0 : Math.min(resolutions * resolution, maxSeconds));
  // The factor allows for rounding.
  const error = 1.01 * Math.max(samplingError, MIN_RANGE.seconds, MIN_RANGE.ratio * value);
  return Math.max(value - low, high - value) > error ? [low < MIN_LOWER_BOUND_S ? 0 : low, high] : undefined;
}

/** Returns the range of a measure, if the outputs must show it. */
export function getRange(measure: StoredMeasure): ValueRange | undefined {
  const { value, status = 'exact', bounds: [low, high] = [], resolution, hasSlowAnswers } = measure;
  // A `max` has a resolution if it measures a latency or a ledger's `outage`.
  const isMaxTime = getForm(measure) === 'max' && typeof resolution === 'number';
  const isTime = isMaxTime || ['time', 'longest', 'convergence'].includes(getForm(measure) ?? '');
  const isPercent = getForm(measure) === 'percent';
  if (status !== 'exact' || !(isTime || (isPercent && hasSlowAnswers))) return undefined;
  if (typeof value !== 'number' || typeof low !== 'number' || typeof high !== 'number') return undefined;
  return isPercent ? [low, high] : selectRange(value, [low, high], { resolution: resolution ?? 0, hasSlowAnswers });
}

/** Returns a measure's number with its bound or range, or undefined if it has no number. */
export function toBoundedValue(measure: StoredMeasure): BoundedValue | undefined {
  const [value, range] = [getExactValue(measure), getRange(measure)];
  return getBound(measure) ?? (typeof value === 'number' ? { value, ...(range && { range }) } : undefined);
}

/** Returns true for a value that is not a plain number, text or boolean. */
export function isBoundedValue(value: unknown): value is BoundedValue {
  return typeof value === 'object' && value !== null;
}

/**
 * Computes a statistic that never falls when a value rises, such as the mean. The result is exact if the true values
 * behind the bounds cannot change it: the median of 1, 2 and ≥ 12 is 2, but their mean is ≥ 5.
 */
export function aggregateBounded(values: readonly BoundedValue[], compute: (all: number[]) => number): BoundedValue {
  const low = compute(values.map(({ value, bound, range }) => (bound === 'upper' ? -Infinity : (range?.[0] ?? value))));
  const high = compute(values.map(({ value, bound, range }) => (bound === 'lower' ? Infinity : (range?.[1] ?? value))));
  const side = values.find(({ bound }) => bound !== undefined)?.bound;
  if (side !== undefined && low !== high) return { value: side === 'lower' ? low : high, bound: side };
  const value = compute(values.map((each) => each.value));
  return low < high ? { value, range: [low, high] } : { value };
}

/** Returns '≥ ', '≤ ', or '' for an exact value. */
export function formatBoundSign(bound: BoundSide | undefined): string {
  return bound === undefined ? '' : { lower: '≥ ', upper: '≤ ' }[bound];
}

/**
 * Returns the text that follows a value with a range, such as ' (or up to 5.15 s)' or ' (3 s to 6 s)'.
 * @param remarks further texts for the same parentheses
 */
export function formatRange(
  { value, range }: BoundedValue,
  format: (value: number) => string,
  ...remarks: readonly string[]
): string {
  const [low, high] = range?.map(format) ?? [];
  const ends = range === undefined ? [] : [low === format(value) ? `or up to ${high}` : `${low} to ${high}`];
  const parts = [...ends, ...remarks];
  return parts.length === 0 ? '' : ` (${parts.join('; ')})`;
}

/** Returns, for example, '12 s', '≥ 12 s' or '0 s (or up to 5.15 s)'. */
export function formatBoundedValue(bounded: BoundedValue, unit: string): string {
  const format = (value: number): string => formatMeasure({ value, unit });
  return formatBoundSign(bounded.bound) + format(bounded.value) + formatRange(bounded, format);
}

/** The reason that tables and charts give for a bound. */
export const BOUND_CAUSE = 'an outage had not ended or data is missing';
