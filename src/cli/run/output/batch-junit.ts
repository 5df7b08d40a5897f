import { isAbsolute } from 'node:path';
import { renderJunit, type JunitEntry } from '../../../report/junit.ts';
import { findReportPath, shortenPath } from '../../../runner/run-directory.ts';
import { firstErrorLine, type RejectedScenario } from '../batch/rejected-scenario.ts';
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
    [plannedRun.inputs.plan.name, ...formatAssignments(plannedRun)].join('\n');
  const runCountsByVariant = new Map<string, number>();
  for (const outcome of outcomes) {
    const name = variantName(outcome);
    runCountsByVariant.set(name, (runCountsByVariant.get(name) ?? 0) + 1);
  }
  return renderJunit([
    ...rejected.map(({ scenario, file, errorOutput }): JunitEntry => ({
      scenario,
      file,
      variant: [],
      seed: null,
      type: 'invalid',
      reason: firstErrorLine(errorOutput),
      details: errorOutput,
    })),
    ...outcomes.map((outcome): JunitEntry => {
      const { plannedRun, finished, note, errorOutput = '' } = outcome;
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
        return { report, namesSeed: includeSeedInName, location, kept: outcome.reuseNote };
      }
      const { name: scenario, file, seed } = plannedRun.inputs.plan;
      return {
        scenario,
        file,
        variant: formatAssignments(plannedRun),
        seed,
        namesSeed: includeSeedInName,
        type: errorOutput === '' ? 'not started' : 'did not run',
        reason: errorOutput === '' ? note : firstErrorLine(errorOutput),
        details: errorOutput,
      };
    }),
  ]);
}

/** Returns a run's parameters as name=value, as on the command line. */
export function formatAssignments({ set }: PlannedRunOutcome['plannedRun']): readonly string[] {
  return Object.entries(set).map(([name, value]) => `${name}=${value}`);
}
