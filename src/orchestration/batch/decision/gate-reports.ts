import { join } from 'node:path';
import { groupBy } from '../../../base/collections/group-by.ts';
import { getVariantKey } from '../../../results/history/variant-key.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import { isProblem } from '../../../results/report/batch/batch-checks.ts';
import { writeRunSummary } from '../../runner/directory/run-summary.ts';
import { EXIT } from '../../runner/exit-code.ts';
import type { DecidedBatch } from './decide-batch.ts';
import { listFinished, type FinishedOutcome } from './outcomes.ts';

/** Returns a run with a report for each variant whose runs have passed, but whose gate has not. */
export function listGateReports(batch: DecidedBatch): readonly FinishedOutcome[] {
  return listPassedRuns(batch, true).flatMap((runs) => runs.slice(-1));
}

/** With `--keep-runs failed`, reduces the runs that were kept only in case the gate fails. */
export function summarizeGatedRuns(batch: DecidedBatch): void {
  for (const { directory, readReport } of listPassedRuns(batch, false).flat()) writeRunSummary(directory, readReport());
}

function listPassedRuns(
  { outcomes, checks }: DecidedBatch,
  hasProblem: boolean,
): readonly (readonly FinishedOutcome[])[] {
  const passed = listFinished(outcomes).filter(({ outcome, code }) => outcome === 'pass' && code === EXIT.pass);
  const byVariant = groupBy(passed, ({ run }) => getVariantKey(run));
  return (
    checks
      .filter((check) => check.kind === 'gate' && isProblem(check) === hasProblem)
      .map(({ scenario, variant = [] }) => byVariant.get(getVariantKey({ scenario, variant })) ?? [])
      // A shard may have uploaded only the reports of a run.
      .map((runs) => runs.filter(({ directory }) => exists(join(directory, 'report.json'))))
  );
}
