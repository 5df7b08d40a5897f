import { sum } from '../../collections/lists.ts';
import { runPermutationTest } from '../statistics/compare-means.ts';

/** Consecutive baseline batches in which a value was better than it has been since. */
export interface EarlierLevel {
  /** The indexes of its first batch, and of the first batch after it. */
  readonly from: number;
  readonly to: number;
  /** The p-value of the step after it, with a Bonferroni correction for all ranges that were searched. */
  readonly pValue: number;
}

/**
 * Returns up to three ranges of batches: the first batch, the best longer range that starts with it, and the best later
 * range. The best range stands out most from all later runs. A range counts only if the mean rose after it by more than
 * the tolerance.
 * @param batches the values of each batch, oldest first and ending with the tested batch. Higher is worse.
 * @param enoughPValue a p-value below this one is not refined
 */
export function findEarlierLevels(
  batches: readonly (readonly number[])[],
  tolerance: number,
  enoughPValue: number,
): readonly EarlierLevel[] {
  const [sums, counts] = [[0], [0]];
  for (const [i, values] of batches.entries()) {
    sums.push(sums[i]! + sum(values));
    counts.push(counts[i]! + values.length);
  }
  const end = batches.length;
  const best: { from: number; to: number; score: number }[] = [];
  for (let from = 0; from < end - 1; from++) {
    for (let to = from + 1; to < end; to++) {
      const [count, laterCount] = [counts[to]! - counts[from]!, counts[end]! - counts[to]!];
      const level = (sums[to]! - sums[from]!) / count;
      const rise = (sums[end]! - sums[to]!) / laterCount - level;
      const score = rise / Math.sqrt(1 / count + 1 / laterCount);
      const slot = from > 0 ? 2 : to > 1 ? 1 : 0;
      if (rise > tolerance * Math.abs(level) && score > (best[slot]?.score ?? 0)) best[slot] = { from, to, score };
    }
  }
  const rangeCount = (end * (end - 1)) / 2;
  const strongestFirst = best.flat().sort((a, b) => b.score - a.score);
  return strongestFirst.map(({ from, to }) => {
    const [level, later] = [batches.slice(from, to).flat(), batches.slice(to).flat()];
    return { from, to, pValue: rangeCount * runPermutationTest(level, later, enoughPValue / rangeCount).chance };
  });
}
