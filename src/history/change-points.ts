import { median } from 'simple-statistics';
import { createFixedShuffle } from './shuffle.ts';

/** A level that returns its very figures is none of noise after this many. */
const MIN_LEVEL_LENGTH = 3;
/** How often each test takes mere noise for a change. Of ten nights a single cut cannot be surer than one in a hundred. */
const FALSE_POSITIVE_RATES = { cut: 0.02, stretch: 0.01 } as const;
const SHUFFLES = 299;
/** What is further from the median than so many times the usual distance counts as that far. */
const OUTLIER_LIMIT = 4;

/**
 * Where another level begins, over a whole series of known values. Noise alone has a change in one of 30 series at most,
 * whatever its distribution; a single value that stands out is none.
 *
 * First the best cut in two, then the best stretch between two levels; each against the same values shuffled, and then
 * again within what it parted (circular binary segmentation).
 */
export function findChangePoints(values: readonly number[]): readonly number[] {
  const exact = findExactLevels(values);
  if (exact !== undefined) return exact;
  const centered = normalizeRobustly(values);
  const cuts =
    significantCuts(centered, bestCut, FALSE_POSITIVE_RATES.cut) ??
    significantCuts(centered, bestSegment, FALSE_POSITIVE_RATES.stretch) ??
    [];
  const boundaries = [0, ...cuts, values.length];
  return boundaries.slice(1).flatMap((to, i) => {
    const from = boundaries[i] ?? 0;
    const within = cuts.length === 0 ? [] : findChangePoints(values.slice(from, to));
    return [...within.map((index) => from + index), ...(to < values.length ? [to] : [])];
  });
}

/** Runs of the warp clock repeat to the last digit: there each other value is another level, once it has held. */
function findExactLevels(values: readonly number[]): readonly number[] | undefined {
  const starts = values.flatMap((value, i) => (i > 0 && value !== values[i - 1] ? [i] : []));
  const boundaries = [0, ...starts, values.length];
  const isStable = starts.every((start, i) => {
    return (
      start - (boundaries[i] ?? 0) >= MIN_LEVEL_LENGTH &&
      (boundaries[i + 2] ?? 0) - start >= MIN_LEVEL_LENGTH
    );
  });
  return isStable ? starts : undefined;
}

/** How far each value is from the median, in usual distances and around 0; one wild night must not drown the others. */
function normalizeRobustly(values: readonly number[]): Float64Array {
  const middle = median([...values]);
  const medianDeviation = median(values.map((value) => Math.abs(value - middle)));
  const bounded = Float64Array.from(values, (value) => {
    if (value === middle) return 0;
    return Math.max(-OUTLIER_LIMIT, Math.min((value - middle) / medianDeviation, OUTLIER_LIMIT));
  });
  const mean = bounded.reduce((sum, value) => sum + value, 0) / values.length;
  return bounded.map((value) => value - mean);
}

interface BestSplit {
  /** how far the level between the cuts is from the others', in equal steps of chance */
  readonly distance: number;
  readonly cuts: readonly number[];
}

/** The best cuts, unless shuffled values have as good ones too often. */
function significantCuts(
  centered: Float64Array,
  findBest: (centered: Float64Array) => BestSplit,
  falsePositiveRate: number,
): readonly number[] | undefined {
  const { distance, cuts } = findBest(centered);
  const shuffled = centered.slice();
  const shuffle = createFixedShuffle();
  let atLeastAsExtreme = 0;
  for (let i = 0; i < SHUFFLES; i++) {
    shuffle(shuffled);
    // sums in another order differ in their last digit
    if (findBest(shuffled).distance >= distance * (1 - 1e-9)) atLeastAsExtreme++;
    if ((atLeastAsExtreme + 1) / (SHUFFLES + 1) > falsePositiveRate) return undefined;
  }
  return cuts;
}

function bestCut(centered: Float64Array): BestSplit {
  const n = centered.length;
  let [sum, distance, at] = [0, 0, 0];
  for (let cut = 1; cut < n; cut++) {
    sum += centered[cut - 1] ?? NaN;
    const found = (sum * sum) / (cut * (n - cut));
    if (found > distance) [distance, at] = [found, cut];
  }
  return { distance, cuts: [at] };
}

/** A stretch in the middle that is unlike what is around it: no single cut parts it well. */
function bestSegment(centered: Float64Array): BestSplit {
  const n = centered.length;
  const sums = new Float64Array(n + 1);
  for (let i = 0; i < n; i++) sums[i + 1] = (sums[i] ?? NaN) + (centered[i] ?? NaN);
  let [distance, start, end] = [0, 0, 0];
  for (let from = MIN_LEVEL_LENGTH; from < n; from++) {
    for (let to = from + MIN_LEVEL_LENGTH; to <= n - MIN_LEVEL_LENGTH; to++) {
      const sum = (sums[to] ?? NaN) - (sums[from] ?? NaN);
      const length = to - from;
      const found = (sum * sum) / (length * (n - length));
      if (found > distance) [distance, start, end] = [found, from, to];
    }
  }
  return { distance, cuts: [start, end] };
}
