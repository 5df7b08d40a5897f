import { isAbsolute } from 'node:path';
import { formatAssignments } from '../../../runner/read/planned-runs.ts';
import { increment } from '../../../collections/maps.ts';
import { describeRejected, describeNotRun } from './not-run.ts';
import { renderJunit, type JunitEntry } from '../../../report/junit.ts';
import { findReportPath, shortenPath } from '../../../runner/run-directory.ts';
import type { RejectedScenario } from '../batch/rejected-scenario.ts';
import type { PlannedRunOutcome } from '../batch/run-queue.ts';

/**
 * Returns one JUnit document for a batch, including runs that never started and rejected scenarios.
 * @param cwd the working directory. Run paths are relative to it, because CI systems store artifacts under such paths.
 */
export function formatBatchJunit(
  outcomes: readonly PlannedRunOutcome[],
  rejected: readonly RejectedScenario[],
  cwd: string,
): string {
  const variantName = ({ plannedRun }: PlannedRunOutcome): string =>
    [plannedRun.inputs.plan.name, ...formatAssignments(plannedRun.set)].join('\n');
  const runCountsByVariant = new Map<string, number>();
  for (const outcome of outcomes) increment(runCountsByVariant, variantName(outcome));
  return renderJunit([
    ...rejected.map((rejection): JunitEntry => ({
      ...describeRejected(rejection),
      type: 'invalid',
      details: rejection.errorOutput,
    })),
    ...outcomes.map((outcome): JunitEntry => {
      const { finished, errorOutput = '' } = outcome;
      const includeSeedInName = (runCountsByVariant.get(variantName(outcome)) ?? 0) > 1;
      if (finished !== undefined) {
        const { report, directory } = finished;
        const path = shortenPath(findReportPath(directory), cwd);
        const isInsideCwd = !isAbsolute(path) && !path.startsWith('..');
        const location = {
          directory: shortenPath(directory, cwd),
          report: path,
          artifact: isInsideCwd ? path : undefined,
        };
        return { report, includeSeedInName, location, reuseNote: outcome.reuseNote };
      }
      const type = errorOutput === '' ? 'not started' : 'did not run';
      return { ...describeNotRun(outcome), includeSeedInName, type, details: errorOutput };
    }),
  ]);
}
