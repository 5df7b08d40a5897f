import { maxOf, minOf } from '../../../base/collections/lists.ts';
import { computeAxisTicks } from '../axis-ticks.ts';

/** Positions on both axes are fractions from 0 to 1. */

export interface XScale {
  readonly type: 'linear' | 'log' | 'categories';
  /** The position of each parameter value. */
  readonly positions: readonly number[];
}

export interface YScale {
  readonly type: 'linear' | 'log';
  readonly ticks: readonly number[];
  readonly locate: (value: number) => number;
}

/** An axis is logarithmic only if its largest value is at least this many times its smallest value. */
const [MIN_LOG_RATIO_X, MIN_LOG_RATIO_Y] = [10, 100];
const MAX_Y_TICKS = 6;

/**
 * Chooses a logarithmic scale if it spaces the values more evenly than a linear scale.
 * @param numbers the values in ascending order, or undefined for `count` categories
 */
export function chooseXScale(numbers: readonly number[] | undefined, count: number): XScale {
  if (numbers === undefined) {
    return { type: 'categories', positions: Array.from({ length: count }, (_, i) => (i + 0.5) / count) };
  }
  const linear: XScale = { type: 'linear', positions: normalize(numbers) };
  if (minOf(numbers) <= 0 || maxOf(numbers) < MIN_LOG_RATIO_X * minOf(numbers)) return linear;
  const log: XScale = { type: 'log', positions: normalize(numbers.map(Math.log)) };
  return findSmallestGap(log.positions) > findSmallestGap(linear.positions) ? log : linear;
}

function normalize(numbers: readonly number[]): readonly number[] {
  const [min, max] = [minOf(numbers), maxOf(numbers)];
  return numbers.map((number) => (number - min) / (max - min));
}

export function findSmallestGap(positions: readonly number[]): number {
  return minOf(positions.slice(1).map((position, i) => position - (positions[i] ?? NaN)));
}

/** Returns a scale that covers all values. A linear scale includes 0, so that it does not exaggerate differences. */
export function chooseYScale(values: readonly number[]): YScale {
  const [min, max] = [minOf(values), maxOf(values)];
  if (min > 0 && max >= MIN_LOG_RATIO_Y * min) {
    const [first, last] = [Math.floor(Math.log10(min)), Math.ceil(Math.log10(max))];
    const step = Math.ceil((last - first) / (MAX_Y_TICKS - 1));
    const stepCount = Math.ceil((last - first) / step);
    return {
      type: 'log',
      ticks: Array.from({ length: stepCount + 1 }, (_, i) => 10 ** (first + i * step)),
      locate: (value) => (Math.log10(value) - first) / (stepCount * step),
    };
  }
  const [low, high] = [Math.min(0, min), Math.max(0, max)];
  const ticks = computeAxisTicks(low, low === high ? 1 : high, MAX_Y_TICKS);
  const [bottom, top] = [minOf(ticks), maxOf(ticks)];
  return { type: 'linear', ticks, locate: (value) => (value - bottom) / (top - bottom) };
}
