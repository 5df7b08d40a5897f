import { max, mean, min } from 'simple-statistics';
import { uniformInt } from 'pure-rand/distribution/uniformInt';
import { sum } from '../collections/lists.ts';
import { chernoffBound, fisherPValue, computeMinPValue } from './p-value.ts';
import { createFixedRandom } from './shuffle.ts';

/** The difference between the means of two samples. */
export interface MeanDifference {
  readonly difference: number;
  /** The 95 % confidence interval. It is infinite if the samples are too small. */
  readonly low: number;
  readonly high: number;
  /** The two-sided p-value. */
  readonly chance: number;
}

const CONFIDENCE = 0.95;
/**
 * Permutations are drawn in stages, each with a larger total. Sampling stops after a stage if enough permutations were
 * at least as extreme as the observed difference.
 */
const PERMUTATION_STAGES = [
  { totalDraws: 999, stopAtExtremeCount: 10 },
  { totalDraws: 9_999, stopAtExtremeCount: 1 },
  { totalDraws: 99_999, stopAtExtremeCount: 0 },
];
/**
 * Limits the total work for large samples. Their small p-values come from the Chernoff bound instead of from more
 * permutations.
 */
const MAX_DRAWN_VALUES = 20_000_000;

/**
 * Compares two means with a permutation test, which assumes no distribution. The confidence interval comes from
 * inverting the test. Each permutation yields a shift: the true difference at which it would be exactly as extreme as
 * the observed data. The interval is the middle 95 % of the shifts.
 */
export function compareMeans(from: readonly number[], to: readonly number[]): MeanDifference {
  if (from.length === 0 || to.length === 0) throw new RangeError('no values to compare');
  if (from.length < to.length) {
    const { difference, low, high, chance } = compareMeans(to, from);
    return { difference: 0 - difference, low: 0 - high, high: 0 - low, chance };
  }
  const minPValue = computeMinPValue(from.length, to.length);
  const exactPValue = getRangeGap(from, to) > 0 ? minPValue : fisherPValue(from, to);
  const permute = createPermuter(from, to);
  const shifts: number[] = [];
  let [below, above, unchanged] = [0, 0, 0];
  const countExtreme = (): number => Math.min(below, above) + unchanged;
  for (const { totalDraws, stopAtExtremeCount } of PERMUTATION_STAGES) {
    if (shifts.length > 0 && totalDraws * to.length > MAX_DRAWN_VALUES) break;
    while (shifts.length + unchanged < totalDraws) {
      const shift = permute();
      if (shift === undefined) unchanged++;
      else {
        shifts.push(shift);
        if (shift <= 0) below++;
        if (shift >= 0) above++;
      }
    }
    if (exactPValue !== undefined || countExtreme() >= stopAtExtremeCount) break;
  }
  const permutations = shifts.length + unchanged + 1;
  const tailCount = Math.floor(((1 - CONFIDENCE) / 2) * permutations) - unchanged;
  const sorted = Float64Array.from(shifts).sort();
  const sampledPValue = Math.min(1, (2 * (countExtreme() + 1)) / permutations);
  const pValueBound = exactPValue === undefined && countExtreme() === 0 ? chernoffBound(from, to) : 1;
  return {
    difference: mean([...to]) - mean([...from]),
    low: tailCount < 1 ? -Infinity : (sorted[tailCount - 1] ?? -Infinity),
    high: tailCount < 1 ? Infinity : (sorted[sorted.length - tailCount] ?? Infinity),
    chance: exactPValue ?? Math.max(minPValue, Math.min(sampledPValue, pValueBound)),
  };
}

/** Returns the distance between the ranges of two samples. It is zero or negative if they overlap. */
export function getRangeGap(a: readonly number[], b: readonly number[]): number {
  return Math.max(min([...a]) - max([...b]), min([...b]) - max([...a]));
}

/**
 * Returns a function that draws a permutation and returns its shift, or undefined if no value changed sides. `to` is
 * the smaller sample.
 */
function createPermuter(from: readonly number[], to: readonly number[]): () => number | undefined {
  const random = createFixedRandom();
  const values = Float64Array.from([...to, ...from]);
  const order = Int32Array.from(values, (_, i) => i);
  const size = to.length;
  const epsilon = 1e-12 * values.reduce((largest, value) => Math.max(largest, Math.abs(value)), 0);
  const total = sum(to);
  return () => {
    let [permutedSum, swapped] = [0, 0];
    for (let i = 0; i < size; i++) {
      const other = uniformInt(random, i, order.length - 1);
      const index = order[other] ?? NaN;
      order[other] = order[i] ?? NaN;
      order[i] = index;
      permutedSum += values[index] ?? NaN;
      if (index >= size) swapped++;
    }
    if (swapped === 0) return undefined;
    // If this shift were subtracted from each value of `to`, the permuted and the original samples would differ
    // equally.
    const shift = (total - permutedSum) / swapped;
    return Math.abs(shift) <= epsilon ? 0 : shift;
  };
}
