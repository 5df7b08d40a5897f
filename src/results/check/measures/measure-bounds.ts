import { fromBounds, toBounds, type PartialValue } from '../../../input/scenario/expression/partial-value.ts';
import { DISPLAY_UNITS } from '../../../model/signal/format-signal-value.ts';
import { formatMeasure } from '../../../base/text/format.ts';
import type { Estimate } from '../limit.ts';
import type { MeasureResult } from '../result.ts';

type BoundedMeasure = Pick<MeasureResult, 'form' | 'value' | 'unit' | 'status' | 'bounds' | 'hasCleanSamples'>;

/** Returns the factor from the unit of expressions (ns, fractions of 1) to the unit of a measure. */
export function getUnitFactor({ unit }: Pick<MeasureResult, 'unit'>): number {
  return unit === 's' ? 1e-9 : (Object.values(DISPLAY_UNITS).find((each) => each?.unit === unit)?.factor ?? 1);
}

/** Returns the values that a measure can have in an expression, such as a check or the `when` of an answer. */
export function toEstimate(measure: BoundedMeasure): Estimate {
  const value = toExpressionValue(measure);
  const range = toBounds(value);
  if (measure.hasCleanSamples !== true || range === undefined) return { value, widenings: [] };
  const { bounds: _, ...sampled } = measure;
  return {
    value: toExpressionValue(sampled),
    widenings: [range.min, range.max].map((to) => ({ to, doubt: { type: 'unseen' }, isUnsampled: true })),
  };
}

function toExpressionValue(measure: BoundedMeasure): PartialValue {
  if (measure.value === null) return null;
  const { form, value, status, bounds } = measure;
  if (bounds === undefined && status === 'partial') return null;
  if (typeof value !== 'number') return value;
  const convert = (bound: number): number => Number((bound / getUnitFactor(measure)).toPrecision(14));
  const [low, high] = bounds ?? [value, value];
  return fromBounds(convert(low ?? -Infinity), convert(high ?? Infinity), form === 'count');
}

export function formatBounds({
  value,
  unit,
  bounds,
}: Pick<MeasureResult, 'value' | 'unit'> & { readonly bounds?: MeasureResult['bounds'] | undefined }): string {
  const [low, high] = (bounds ?? [value, value]).map((bound) =>
    bound === null ? null : formatMeasure({ value: bound, unit }),
  );
  if (low === null || high === null)
    return low === high ? 'any value' : low === null ? `at most ${high}` : `at least ${low}`;
  return low === high ? String(low) : `${low} to ${high}`;
}
