import { roundSum } from '../../../base/collections/rounding.ts';
import type { AggregateExpression } from '../../../model/signal/expression.ts';
import { fromBounds, toBounds, type PartialValue } from './partial-value.ts';

/** Combines the values of a call's members, which are in the order of `call.members`. */
export function aggregate(call: AggregateExpression, values: readonly PartialValue[]): PartialValue {
  switch (call.function) {
    case 'count': {
      const trueCount = countOf(values, true);
      return fromBounds(trueCount, trueCount + countOf(values, null), true);
    }
    case 'all':
      return values.includes(false) ? false : unlessUnknown(values, true);
    case 'any':
      return values.includes(true) ? true : unlessUnknown(values, false);
    case 'which':
      return findOnlyMember(call, values);
    case 'min':
      return foldBounds(values, Math.min, Infinity);
    case 'max':
      return foldBounds(values, Math.max, -Infinity);
    case 'sum':
      return foldBounds(values, (a, b) => a + b, 0, roundSum);
    default:
      return call.function satisfies never;
  }
}

function countOf(values: readonly PartialValue[], wanted: true | null): number {
  let count = 0;
  for (const value of values) if (value === wanted) count += 1;
  return count;
}

function unlessUnknown(values: readonly PartialValue[], result: boolean): boolean | null {
  return values.includes(null) ? null : result;
}

function findOnlyMember({ members }: AggregateExpression, values: readonly PartialValue[]): PartialValue {
  const getNames = (value: true | null): string[] =>
    members.filter((_, i) => values[i] === value).map(({ name }) => name);
  const [only, second] = getNames(true);
  if (second !== undefined) return 'several';
  const unknown = getNames(null);
  if (unknown.length === 0) return only ?? 'none';
  if (only !== undefined) return { candidates: [only, 'several'] };
  return { candidates: ['none', ...unknown, ...(unknown.length > 1 ? ['several'] : [])] };
}

/** Applies a function that never falls when an argument rises. An unknown member may be any number. */
function foldBounds(
  values: readonly PartialValue[],
  combine: (a: number, b: number) => number,
  start: number,
  round = (result: number): number => result,
): PartialValue {
  let [min, max] = [start, start];
  for (const value of values) {
    const bounds = toBounds(value);
    min = combine(min, bounds?.min ?? -Infinity);
    max = combine(max, bounds?.max ?? Infinity);
  }
  return fromBounds(round(min), round(max));
}
