import { groupRunsByBatch } from '../batches.ts';
import { findWorseMeans } from '../compare/compare-measures.ts';
import { compareRuns } from '../compare/compare.ts';
import type { RunEntries } from '../run-entry.ts';
import { findMeasureObjection } from './gate-rules.ts';

/**
 * Returns true if a measure passes against the baseline without the batches in which it was worse than it is now. The
 * batches of a reverted regression look like noise in the baseline, and leaving them out makes its mean stricter.
 * @param baseline the baseline runs of one scenario
 * @param candidate the tested runs of the same scenario
 */
export function passesWithoutWorseBatches(
  name: string,
  baseline: RunEntries,
  candidate: RunEntries,
  tolerance: number,
): boolean {
  const select = (runs: RunEntries): RunEntries =>
    runs.map((run) => ({ ...run, measures: run.measures.filter((measure) => measure.name === name) }));
  const tested = select(candidate);
  const kept = groupRunsByBatch(select(baseline))
    .filter((batch) => !findWorseMeans(tested, batch, tolerance).has(name))
    .flat();
  if (kept.length === baseline.length) return false;
  const [measure] = compareRuns(kept, tested, { tolerance }).scenarios.flatMap(({ measures }) => measures);
  return measure !== undefined && measure.difference !== null && findMeasureObjection(measure, tolerance) === undefined;
}
