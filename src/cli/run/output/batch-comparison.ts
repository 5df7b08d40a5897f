import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { groupBy } from '../../../collections/group-by.ts';
import { toSafeJson } from '../../../errors/chaos-error.ts';
import { compareWithBaseline, readMeasuredValues } from '../../../history/baseline/compare-with-baseline.ts';
import { comparisonFileNames, type BaselineComparison } from '../../../report/baseline/baseline-comparison.ts';
import { renderComparisonBlocks } from '../../../report/baseline/format-baseline-comparison.ts';
import type { OutputSettings } from '../run-settings.ts';
import { findSkipReason } from './batch-reached.ts';
import { listFinished, type RunOutcome } from './outcomes.ts';

/** Evaluates the `compare` section of each scenario over all its runs in the batch. */
export function evaluateBatchComparisons(
  outcomes: readonly RunOutcome[],
  settings: Pick<OutputSettings, 'shard' | 'last-failed'>,
): readonly BaselineComparison[] {
  // Two files may use the same scenario name.
  const scenarios = groupBy(outcomes, ({ run }) => JSON.stringify([run.scenario, run.file]));
  return [...scenarios.values()].flatMap((group) => {
    const { scenario, file } = group[0]!.run;
    // Without any report, the missing runs already prevent a pass.
    const first = listFinished(group)[0]?.readReport();
    if (first?.compare === undefined) return [];
    const runs = group.map((outcome) => ({
      variant: outcome.run.variant,
      measures:
        outcome.type === 'finished'
          ? readMeasuredValues(outcome.readReport(), !outcome.isBug && outcome.mismatch === undefined)
          : null,
    }));
    const { parameter, baseline } = first.compare;
    const results = compareWithBaseline(first.compare, runs, findSkipReason(settings, first.run.noFaults));
    return [{ scenario, file, parameter, baseline, ...results }];
  });
}

/** Writes the comparisons next to the run directories. */
export function writeComparisons(batchDirectory: string, all: readonly BaselineComparison[]): void {
  const evaluated = all.filter(({ differences }) => differences.length > 0);
  for (const [scenario, comparisons] of groupBy(evaluated, (comparison) => comparison.scenario)) {
    const [json, md] = comparisonFileNames(scenario);
    writeFileSync(join(batchDirectory, json), toSafeJson({ schema: 'chaos.baseline-comparison/1', comparisons }));
    const blocks = comparisons.flatMap(renderComparisonBlocks).filter(({ text }) => text !== '');
    writeFileSync(join(batchDirectory, md), `${blocks.map(({ text }) => text).join('\n\n')}\n`);
  }
}
