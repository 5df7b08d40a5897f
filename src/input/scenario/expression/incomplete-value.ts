import { isJsonEqual } from '../../../base/collections/is-json-equal.ts';
import type { SignalValue } from '../../../model/signal/expression.ts';
import { fromBounds, type PartialValue } from './partial-value.ts';

/** The value of a signal that combines several nodes, while some of them give no data. The others may limit it. */
export interface IncompleteValue {
  readonly silent: readonly string[];
  /** The bounds of a count. Without `max`, it has no upper bound. */
  readonly min?: number;
  readonly max?: number;
  /** The possible values of a state. */
  readonly candidates?: readonly string[];
}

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

export function toPartialValue(value: ReportedValue): PartialValue {
  if (!isIncomplete(value)) return value;
  const { min, max = Infinity, candidates } = value;
  if (candidates !== undefined) return { candidates };
  return min === undefined ? null : fromBounds(min, max, true);
}
