import type { Verdict } from '../check/result.ts';
import { groupBy } from '../collections/group-by.ts';
import type { ReportReached } from './report.ts';

/** The result of one `reached` entry over many runs. */
export interface ReachedTotal {
  readonly name: string;
  readonly condition: string;
  readonly outcome: Verdict;
  /** The number of runs that reached the state. */
  readonly reachedRuns: number;
  /** The number of runs that cannot rule the state out, including the runs without a report. */
  readonly unknownRuns: number;
  /** The number of runs that have this entry or have no report. */
  readonly totalRuns: number;
}

/**
 * Combines the `reached` entries of a scenario's runs by name. An entry passes if any run reached its state. Otherwise
 * it is inconclusive if a run is unknown or missing, and fails if not.
 * @param runs For each run, `report.reached ?? []`, or null if the run has no report.
 */
export function foldReached(runs: readonly (readonly ReportReached[] | null)[]): readonly ReachedTotal[] {
  const missingRuns = runs.filter((entries) => entries === null).length;
  const byName = groupBy(
    runs.flatMap((entries) => entries ?? []),
    ({ name }) => name,
  );
  return [...byName].map(([name, entries]) => {
    const count = (outcome: ReportReached['outcome']): number =>
      entries.filter((entry) => entry.outcome === outcome).length;
    const reachedRuns = count('reached');
    const unknownRuns = count('unknown') + missingRuns;
    const outcomeIfUnseen = unknownRuns > 0 ? 'inconclusive' : 'fail';
    return {
      name,
      condition: entries[0]?.condition ?? '',
      outcome: reachedRuns > 0 ? 'pass' : outcomeIfUnseen,
      reachedRuns,
      unknownRuns,
      totalRuns: entries.length + missingRuns,
    };
  });
}
