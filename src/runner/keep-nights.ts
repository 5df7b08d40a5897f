import { lstatSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { messageOf } from '../errors.ts';
import { groupBy } from '../group-by.ts';
import { latestResults } from '../history/latest-results.ts';
import { nightsOf } from '../history/nights.ts';
import type { RunEntry } from '../history/run-entry.ts';
import { isRunDirectory } from './bound/bound-entries.ts';
import { liveHistory } from './live-history.ts';
import { findHistory } from './read-history.ts';
import { actingRuns, isWrittenTo, removeIfEmpty, removeRun } from './run-directory.ts';
import { keepFigures } from './write-index.ts';

export interface RemovedNights {
  /** run directories, relative to the one that they were in */
  readonly removed: readonly string[];
  /** runs of old nights that are still there, and why */
  readonly left: readonly { readonly directory: string; readonly why: string }[];
}

/**
 * Removes the runs of all but the newest batches. It keeps the last failure of each scenario, and every latest result that is not a
 * pass, because `--last-failed` and the dashboard need those directories. Removed runs stay in the trends.
 * @param tablesOf names of the files that a loop has beside the runs of a scenario
 */
export function keepNights(
  top: string,
  nights: number,
  environment: Readonly<Record<string, string | undefined>>,
  tablesOf: (scenario: string) => readonly string[],
): RemovedNights {
  const data = liveHistory(findHistory(top));
  // of runs that were removed before only figures are there, and a newer run may have their place
  const runs = data.runs.filter(({ directory, isGone }) => {
    return isGone !== true && directory !== '' && isRunDirectory(join(top, directory));
  });
  const byCommand = groupBy(runs, ({ invokedAt }) => invokedAt);
  const old = nightsOf(data.runs, data.notRun)
    .map(({ commands }) => commands.flatMap((command) => byCommand.get(command) ?? []))
    .filter((night) => night.length > 0)
    .reverse()
    .slice(nights)
    .flat();
  const lastFailures = new Map(
    runs.filter(({ outcome }) => outcome === 'fail').map((run) => [run.scenario, run]),
  );
  const unresolved = new Set(latestResults(data).runs.filter(({ outcome }) => outcome !== 'pass'));
  const acting = new Set(
    actingRuns(environment)
      .list()
      .map(({ run }) => run.runDirectory),
  );
  const left: { directory: string; why: string }[] = [];
  const toRemove = old.filter((run) => {
    const { directory, scenario, seed } = run;
    const why =
      lastFailures.get(scenario) === run
        ? `it is the last failure of ${scenario}`
        : (whyUntouched(resolve(top, directory), acting) ??
          (unresolved.has(run)
            ? `the latest run of ${scenario} with seed ${String(seed)} did not pass`
            : undefined));
    if (why !== undefined) left.push({ directory, why });
    return why === undefined;
  });
  if (toRemove.length === 0) return { removed: [], left };
  keepFigures(
    top,
    toRemove.map(({ directory }) => directory),
  );
  const removed = toRemove.filter(({ directory }) => {
    try {
      removeRun(join(top, directory));
      return true;
    } catch (error) {
      left.push({ directory, why: messageOf(error) });
      return false;
    }
  });
  removeTables(top, removed, tablesOf);
  return { removed: removed.map(({ directory }) => directory), left };
}

function whyUntouched(path: string, acting: ReadonlySet<string>): string | undefined {
  if (lstatSync(path).uid !== process.geteuid?.()) return 'it belongs to another user';
  if (acting.has(path)) return 'its changes have not been undone yet (run chaos cleanup)';
  return isWrittenTo(path) ? 'another process is writing to it' : undefined;
}

/** Of a loop whose runs are all gone the tables go as well, and then its directory. */
function removeTables(
  top: string,
  removed: readonly RunEntry[],
  tablesOf: (scenario: string) => readonly string[],
): void {
  for (const [loop, runs] of groupBy(removed, ({ directory }) => dirname(directory))) {
    const entries = readdirSync(join(top, loop), { withFileTypes: true });
    if (loop === '.' || entries.some((entry) => entry.isDirectory())) continue;
    for (const name of runs.flatMap(({ scenario }) => tablesOf(scenario))) {
      rmSync(join(top, loop, name), { force: true });
    }
    removeIfEmpty(join(top, loop));
  }
}
