import type { TimeSpan } from '../../../base/collections/time-span.ts';
import type { Episodes } from '../bounds/episodes.ts';
import type { Bounds } from '../bounds/quantities.ts';
import type { Estimate, Widening } from '../limit.ts';
import type { RunTimes } from '../log/run-times.ts';
import type { MeasureResult } from '../result.ts';

/** The part of a measure's result that depends on its form, and the data that only checks need. */
export interface Measurement
  extends
    Pick<MeasureResult, 'value' | 'unit' | 'resolution' | 'n' | 'notes' | 'window'>,
    Partial<Pick<MeasureResult, 'bounds' | 'status' | 'answered' | 'hasCleanSamples' | 'hasSlowAnswers'>> {
  /** By default, the estimate follows from `bounds`. */
  readonly estimate?: Estimate;
  /** Further widenings of the estimate. */
  readonly widenings?: readonly Widening[];
  /** Set for `time` and `longest`. */
  readonly episodes?: Episodes;
}

export function createUnknownValue(reason: string, window: TimeSpan | null = null): Measurement {
  return { value: null, status: 'unknown', unit: '', resolution: null, n: 0, notes: [reason], window };
}

/** Converts bounds to the unit of a measure. JSON has no infinity, so an open end is null. */
export function toMeasureBounds(
  { low, high }: Omit<Bounds, 'seen'>,
  factor: number,
): NonNullable<MeasureResult['bounds']> {
  const convert = (bound: number): number | null =>
    Number.isFinite(bound) ? Number((bound * factor).toPrecision(15)) : null;
  return [convert(low), convert(high)];
}

/** The direction in which more time can move each form of measure. The other forms can move either way. */
const EXTREMES: Partial<Record<MeasureResult['form'], number>> = {
  time: Infinity,
  longest: Infinity,
  count: Infinity,
  max: Infinity,
  min: -Infinity,
};

/** Returns the widening for a window whose end the run did not reach. */
export function listEarlyEnd(
  form: MeasureResult['form'],
  toNs: number,
  { reason, endNs }: RunTimes,
): readonly Widening[] {
  const isEarly = toNs > endNs || (toNs === endNs && reason !== 'completed');
  return isEarly ? [{ to: EXTREMES[form] ?? null, doubt: { type: 'early-end', toNs } }] : [];
}
