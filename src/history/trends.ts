import { median, medianSorted } from 'simple-statistics';
import { groupBy } from '../collections/group-by.ts';
import { findChangePoints } from './change-points.ts';
import type { DashboardRun } from './packed-history.ts';
import { diffRunInputs, type InputChanges } from './input-changes.ts';

/** A measure in a night, over its seeds. */
export interface TrendPoint {
  readonly night: number;
  readonly min: number;
  readonly median: number;
  readonly max: number;
  /** in order of size */
  readonly values: readonly number[];
  readonly madeOf: DashboardRun['madeOf'];
}

/** @param runs of one row; nights in which the measure was no known number have no point */
export function buildTrend(runs: readonly DashboardRun[], measure: number): readonly TrendPoint[] {
  const batches = [...groupBy(runs, ({ night: batch }) => batch)].sort(([a], [b]) => a - b);
  return batches.flatMap(([batch, batchRuns]) => {
    const known = batchRuns.filter((run) => typeof run.values[measure] === 'number');
    const values = known.map((run) => run.values[measure] as number).sort((a, b) => a - b);
    const [first] = known;
    if (first === undefined) return [];
    const [min = NaN, max = NaN] = [values[0], values.at(-1)];
    return [{ night: batch, min, median: medianSorted(values), max, values, madeOf: first.madeOf }];
  });
}

export interface TrendChange {
  /** of the first point at another level */
  readonly index: number;
  /** the medians of the levels before and after it */
  readonly from: number;
  readonly to: number;
  readonly what: InputChanges;
}

/** Where another level begins, and what else was new then. It takes a while: a hundred series a second or so. */
export function detectTrendChanges(trend: readonly TrendPoint[]): readonly TrendChange[] {
  const medians = trend.map(({ median }) => median);
  const starts = findChangePoints(medians);
  const levelFrom = (i: number): number => {
    return median(medians.slice(i < 0 ? 0 : starts[i], starts[i + 1]));
  };
  return starts.map((index, i) => {
    const [before = {}, after = {}] = [trend[index - 1]?.madeOf, trend[index]?.madeOf];
    return { index, from: levelFrom(i - 1), to: levelFrom(i), what: diffRunInputs(before, after) };
  });
}
