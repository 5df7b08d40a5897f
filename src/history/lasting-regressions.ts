import { mean } from 'simple-statistics';
import { formatBeforeAfter } from './comparison-summary.ts';
import { getDecidedOutcomes } from './compare-checks.ts';
import {
  comparableValue,
  isOrdered,
  measuresByName,
  toNumericSamples,
  absoluteTolerance,
} from './compare-measures.ts';
import type { MissingEvidence } from './comparison.ts';
import { withoutRedefined } from './missing-evidence.ts';
import { newestBatchRuns, runsByBatch } from './batches.ts';
import type { RunEntries } from './run-entry.ts';
import { isDeterministicChange } from './significance.ts';

/**
 * Compares the newest runs of a scenario with each batch of its baseline. A regression that persists becomes part of
 * the baseline, and after a few batches it no longer differs from the mean. Only unmistakable changes count here,
 * because a significance test for each batch would cause false positives.
 * @param baseline conclusive runs, like `candidate`
 */
export function findLastingRegressions(
  baseline: RunEntries,
  candidate: RunEntries,
  tolerance: number,
): readonly MissingEvidence[] {
  const newest = newestBatchRuns(candidate);
  return runsByBatch(withoutRedefined(baseline, newest))
    .toReversed()
    .flatMap((batch) => {
      const since = `compared with the batch of ${batch[0]?.invokedAt.slice(0, 16) ?? ''}`;
      return [
        ...findBrokenChecks(batch, newest),
        ...findWorseMeasures(batch, newest, tolerance),
      ].map(({ what, why }) => ({ what, why: `${since}: ${why}` }));
    });
}

function findBrokenChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const [earlier, later] = [before.map(getDecidedOutcomes), after.map(getDecidedOutcomes)];
  return [...(later[0]?.keys() ?? [])]
    .filter((name) => later.every((outcomes) => outcomes.get(name) === 'fail'))
    .filter((name) => earlier.every((outcomes) => outcomes.get(name) === 'pass'))
    .map((what) => ({ what, why: 'passed in every run then, and fails in every run now' }));
}

function findWorseMeasures(
  before: RunEntries,
  after: RunEntries,
  tolerance: number,
): readonly MissingEvidence[] {
  const earlier = measuresByName(before);
  return [...measuresByName(after)].flatMap(([what, measures]) => {
    const { better, unit = '' } = measures.at(-1) ?? {};
    const [from = [], to = []] = [earlier.get(what) ?? [], measures].map((side) =>
      side.flatMap((measure) => comparableValue(measure) ?? []),
    );
    const sides = { before: from, after: to };
    if ((better !== 'lower' && better !== 'higher') || !isOrdered(sides)) return [];
    const [earlierSamples, laterSamples] = toNumericSamples(sides);
    if (!isDeterministicChange(earlierSamples, laterSamples)) return [];
    const regression = (mean(laterSamples) - mean(earlierSamples)) * (better === 'lower' ? 1 : -1);
    return regression > absoluteTolerance(sides, tolerance)
      ? [{ what, why: formatBeforeAfter({ ...sides, unit }) }]
      : [];
  });
}
