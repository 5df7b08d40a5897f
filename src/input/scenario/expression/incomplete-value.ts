import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import type { incompleteValue } from '../../../model/events/event-fields.ts';
import type { Stored } from '../../../base/collections/stored.ts';
import { fromBounds, type PartialValue } from './partial-value.ts';

/** A value that is known only within limits, because some nodes give no data, or because it is derived from polls. */
export type IncompleteValue = Stored<typeof incompleteValue>;

export type ReportedValue = SignalValue | IncompleteValue;

export function isIncomplete(value: ReportedValue | undefined): value is IncompleteValue {
  return typeof value === 'object' && value !== null;
}

export function isSameValue(a: ReportedValue | undefined, b: ReportedValue): boolean {
  return a === b || (isIncomplete(a) && isIncomplete(b) && isJsonEqual(a, b));
}

/** Returns a count from `min` to `max`, which may be infinite. */
export function toIncompleteCount(silent: readonly string[], min: number, max: number): ReportedValue {
  return min === max ? min : { silent, min, ...(max < Infinity && { max }) };
}

/** Returns a measured number from `min` to `max`. Reports show the middle, or `min` if `max` is Infinity. */
export function toEstimatedValue(min: number, max: number): ReportedValue {
  if (max === Infinity) return { silent: [], min, estimate: min };
  return min === max ? min : { silent: [], min, max, estimate: (min + max) / 2 };
}

export function toShownValue(value: ReportedValue): SignalValue {
  return isIncomplete(value) ? (value.estimate ?? null) : value;
}

export function toPartialValue(value: ReportedValue): PartialValue {
  if (!isIncomplete(value)) return value;
  const { min, max = Infinity, candidates } = value;
  if (candidates !== undefined) return { candidates };
  return min === undefined ? null : fromBounds(min, max, true);
}
