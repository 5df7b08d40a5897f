import { mean } from 'simple-statistics';
import { formatBeforeAfter } from './comparison-summary.ts';
import { getDecidedOutcomes } from './compare-checks.ts';
import {
  isOrdered,
  groupMeasuresByName,
  toMeasureSamples,
  toNumericSamples,
  toAbsoluteTolerance,
} from './compare-measures.ts';
import type { MissingEvidence } from './comparison.ts';
import { excludeRedefinedMeasures } from './missing-evidence.ts';
import { getNewestBatchRuns, groupRunsByBatch } from './batches.ts';
import type { RunEntries } from './run-entry.ts';
import { isDeterministicChange } from './significance.ts';

/**
 * Finds regressions that have persisted for several batches. Such a regression becomes part of the baseline and no
 * longer stands out from its mean. This function therefore compares the newest runs with each baseline batch
 * separately. Only very clear changes count, because one significance test per batch would cause false positives.
 * @param baseline the conclusive baseline runs of one scenario
 * @param candidate the conclusive tested runs of the same scenario
 */
export function findLastingRegressions(
  baseline: RunEntries,
  candidate: RunEntries,
  tolerance: number,
): readonly MissingEvidence[] {
  const newest = getNewestBatchRuns(candidate);
  return groupRunsByBatch(excludeRedefinedMeasures(baseline, newest))
    .toReversed()
    .flatMap((batch) => {
      const prefix = `compared with the batch of ${batch[0]?.invokedAt.slice(0, 16) ?? ''}`;
      const regressions = [...findBrokenChecks(batch, newest), ...findWorseMeasures(batch, newest, tolerance)];
      return regressions.map(({ what, why }) => ({ what, why: `${prefix}: ${why}` }));
    });
}

function findBrokenChecks(before: RunEntries, after: RunEntries): readonly MissingEvidence[] {
  const [earlier, later] = [before.map(getDecidedOutcomes), after.map(getDecidedOutcomes)];
  return [...(later[0]?.keys() ?? [])]
    .filter((name) => later.every((outcomes) => outcomes.get(name) === 'fail'))
    .filter((name) => earlier.every((outcomes) => outcomes.get(name) === 'pass'))
    .map((name) => ({ what: name, why: 'passed in every run then, and fails in every run now' }));
}

function findWorseMeasures(before: RunEntries, after: RunEntries, tolerance: number): readonly MissingEvidence[] {
  const earlier = groupMeasuresByName(before);
  return [...groupMeasuresByName(after)].flatMap(([name, measures]) => {
    const { better, unit = '' } = measures.at(-1) ?? {};
    const samples = toMeasureSamples(earlier.get(name), measures);
    if ((better !== 'lower' && better !== 'higher') || !isOrdered(samples)) return [];
    const [earlierSamples, laterSamples] = toNumericSamples(samples);
    if (!isDeterministicChange(earlierSamples, laterSamples)) return [];
    const regression = (mean(laterSamples) - mean(earlierSamples)) * (better === 'lower' ? 1 : -1);
    return regression > toAbsoluteTolerance(samples, tolerance)
      ? [{ what: name, why: formatBeforeAfter({ ...samples, unit }) }]
      : [];
  });
}
