/** A removed scenario has no file for its `accept` line, so another scenario gets `accept: without NAME, NAME`. */
import type { RunEntries, RunEntry } from './run-entry.ts';

export function listRemovedScenarios(line = ''): readonly string[] {
  return /^without (.+)/u.exec(line)?.[1]?.split(', ') ?? [];
}

/**
 * Returns the run that last accepted the removal of each scenario. A line counts only when it is new in its scenario,
 * so that a forgotten line cannot accept a second removal.
 * @param runs oldest first
 */
export function findRemovals(runs: RunEntries): ReadonlyMap<string, RunEntry> {
  const lines = new Map<string, string | undefined>();
  const removals = new Map<string, RunEntry>();
  for (const run of runs) {
    if (run.isReplay === true || lines.get(run.scenario) === run.accept) continue;
    // A run that has not finished has no report, so its line is unknown.
    if (run.outcome === 'unfinished' && run.accept === undefined) continue;
    lines.set(run.scenario, run.accept);
    for (const name of listRemovedScenarios(run.accept)) removals.set(name, run);
  }
  return removals;
}

/**
 * Returns a test for the results of a scenario that has not run since its removal was accepted. A later failure to start
 * it still counts, until the scenario that accepted the removal runs again.
 */
export function createRemovalTest(runs: RunEntries): (result: Pick<RunEntry, 'scenario' | 'invokedAt'>) => boolean {
  const removals = findRemovals(runs);
  const lastRuns = new Map(runs.filter(({ isReplay }) => isReplay !== true).map((run) => [run.scenario, run]));
  const getLastTime = (scenario: string): string => lastRuns.get(scenario)?.invokedAt ?? '';
  return ({ scenario, invokedAt }) => {
    const removal = removals.get(scenario);
    if (removal === undefined) return false;
    return getLastTime(scenario) < removal.invokedAt && invokedAt < getLastTime(removal.scenario);
  };
}
