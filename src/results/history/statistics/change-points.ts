import { median } from 'simple-statistics';
import { createFixedShuffle } from './shuffle.ts';

/** The minimum number of consecutive values that form a level. A shorter deviation counts as noise. */
const MIN_LEVEL_LENGTH = 3;
/**
 * The significance level of the test for a single cut, and of the test for an inner segment. With ten batches, a single
 * cut cannot reach a p-value below about 0.01.
 */
const FALSE_POSITIVE_RATES = { cut: 0.02, segment: 0.01 } as const;
const PERMUTATION_COUNT = 299;
/** Values that are farther from the median than this many median absolute deviations are clamped. */
const OUTLIER_LIMIT = 4;

/**
 * Returns the indexes at which a series changes its level. Pure noise of any distribution gives a change in at most one
 * of 30 series. A single outlier is not a change.
 * Uses circular binary segmentation. It tries the best single cut, then the best inner segment, tests each against
 * shuffled values, and recurses into the parts.
 */
export function findChangePoints(values: readonly number[]): readonly number[] {
  const exactChangePoints = findExactLevels(values);
  if (exactChangePoints !== undefined) return exactChangePoints;
  const centered = normalizeRobustly(values);
  const cuts =
    findSignificantCuts(centered, findBestCut, FALSE_POSITIVE_RATES.cut) ??
    findSignificantCuts(centered, findBestSegment, FALSE_POSITIVE_RATES.segment) ??
    [];
  const boundaries = [0, ...cuts, values.length];
  return boundaries.slice(1).flatMap((to, i) => {
    const from = boundaries[i] ?? 0;
    const innerChangePoints = cuts.length === 0 ? [] : findChangePoints(values.slice(from, to));
    return [...innerChangePoints.map((index) => from + index), ...(to < values.length ? [to] : [])];
  });
}

/**
 * Finds the change points in a series without noise, as from deterministic warp-clock runs. Every new value starts a
 * new level. Returns undefined if a level is shorter than `MIN_LEVEL_LENGTH`.
 */
function findExactLevels(values: readonly number[]): readonly number[] | undefined {
  const starts = values.flatMap((value, i) => (i > 0 && value !== values[i - 1] ? [i] : []));
  const boundaries = [0, ...starts, values.length];
  const isStable = starts.every((start, i) => {
    return start - (boundaries[i] ?? 0) >= MIN_LEVEL_LENGTH && (boundaries[i + 2] ?? 0) - start >= MIN_LEVEL_LENGTH;
  });
  return isStable ? starts : undefined;
}

/**
 * Returns each value's clamped distance from the median, in median absolute deviations and centered on 0. This keeps
 * one outlier from dominating.
 */
function normalizeRobustly(values: readonly number[]): Float64Array {
  const medianValue = median([...values]);
  const medianDeviation = median(values.map((value) => Math.abs(value - medianValue)));
  const clamped = Float64Array.from(values, (value) => {
    if (value === medianValue) return 0;
    return Math.max(-OUTLIER_LIMIT, Math.min((value - medianValue) / medianDeviation, OUTLIER_LIMIT));
  });
  const mean = clamped.reduce((sum, value) => sum + value, 0) / values.length;
  return clamped.map((value) => value - mean);
}

interface BestSplit {
  /** The test statistic: the standardized squared difference between the values on the two sides of the split. */
  readonly distance: number;
  readonly cuts: readonly number[];
}

/** Returns the best cuts if a permutation test finds them significant, and undefined otherwise. */
function findSignificantCuts(
  centered: Float64Array,
  findBest: (centered: Float64Array) => BestSplit,
  falsePositiveRate: number,
): readonly number[] | undefined {
  const { distance, cuts } = findBest(centered);
  const shuffled = centered.slice();
  const shuffle = createFixedShuffle();
  let atLeastAsExtreme = 0;
  for (let i = 0; i < PERMUTATION_COUNT; i++) {
    shuffle(shuffled);
    // Allow for rounding differences from summing in another order.
    if (findBest(shuffled).distance >= distance * (1 - 1e-9)) atLeastAsExtreme++;
    if ((atLeastAsExtreme + 1) / (PERMUTATION_COUNT + 1) > falsePositiveRate) return undefined;
  }
  return cuts;
}

function findBestCut(centered: Float64Array): BestSplit {
  const n = centered.length;
  let [sum, distance, bestCut] = [0, 0, 0];
  for (let cut = 1; cut < n; cut++) {
    sum += centered[cut - 1] ?? NaN;
    const score = (sum * sum) / (cut * (n - cut));
    if (score > distance) [distance, bestCut] = [score, cut];
  }
  return { distance, cuts: [bestCut] };
}

/** Finds an inner segment that differs from the values around it, which a single cut would miss. */
function findBestSegment(centered: Float64Array): BestSplit {
  const n = centered.length;
  const sums = new Float64Array(n + 1);
  for (let i = 0; i < n; i++) sums[i + 1] = (sums[i] ?? NaN) + (centered[i] ?? NaN);
  let [distance, start, end] = [0, 0, 0];
  for (let from = MIN_LEVEL_LENGTH; from < n; from++) {
    for (let to = from + MIN_LEVEL_LENGTH; to <= n - MIN_LEVEL_LENGTH; to++) {
      const sum = (sums[to] ?? NaN) - (sums[from] ?? NaN);
      const length = to - from;
      const score = (sum * sum) / (length * (n - length));
      if (score > distance) [distance, start, end] = [score, from, to];
    }
  }
  return { distance, cuts: [start, end] };
}
