import { median, medianSorted } from 'simple-statistics';
import { groupBy } from '../../base/collections/group-by.ts';
import { findChangePoints } from './statistics/change-points.ts';
import type { DashboardRun } from './packed-history.ts';
import { diffRunInputs, type InputChanges } from './compare/input-changes.ts';

/** The values of a measure in one batch, over all its seeds. */
export interface TrendPoint {
  readonly batch: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** Sorted in ascending order. */
  readonly values: readonly number[];
  readonly inputVersions: DashboardRun['inputVersions'];
}

/**
 * Builds the trend of a measure. Batches without a numeric value get no point.
 * @param runs the runs of one row
 */
export function buildTrend(runs: readonly DashboardRun[], measureIndex: number): readonly TrendPoint[] {
  const batches = [...groupBy(runs, ({ batch }) => batch)].sort(([a], [b]) => a - b);
  return batches.flatMap(([batch, batchRuns]) => {
    const runsWithValue = batchRuns.filter((run) => typeof run.values[measureIndex] === 'number');
    const values = runsWithValue.map((run) => run.values[measureIndex] as number).sort((a, b) => a - b);
    const [first] = runsWithValue;
    if (first === undefined) return [];
    const [min = NaN, max = NaN] = [values[0], values.at(-1)];
    return [{ batch, min, median: medianSorted(values), max, values, inputVersions: first.inputVersions }];
  });
}

/** A step change: the point at which a measure moved to a new lasting level. */
export interface TrendChange {
  /** The index of the first point at the new level. */
  readonly index: number;
  /** The medians of the levels before and after the change. */
  readonly from: number;
  readonly to: number;
  readonly inputs: InputChanges;
}

/**
 * Finds the step changes of a trend, and the inputs that changed at the same time. It is slow: about 100 series per
 * second.
 */
export function detectTrendChanges(trend: readonly TrendPoint[]): readonly TrendChange[] {
  const medians = trend.map(({ median }) => median);
  const changePoints = findChangePoints(medians);
  const getLevelMedian = (i: number): number => median(medians.slice(i < 0 ? 0 : changePoints[i], changePoints[i + 1]));
  return changePoints.map((index, i) => {
    const [before = {}, after = {}] = [trend[index - 1]?.inputVersions, trend[index]?.inputVersions];
    return { index, from: getLevelMedian(i - 1), to: getLevelMedian(i), inputs: diffRunInputs(before, after) };
  });
}
