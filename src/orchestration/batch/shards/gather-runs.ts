import { cpSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { movePreviousRuns, removePreviousRuns } from '../previous-runs.ts';
import { toSafeJson } from '../../../base/errors/chaos-error.ts';
import { exists } from '../../../base/linux/fs/read-or-default.ts';
import type { Report } from '../../../results/report/report.ts';
import { isRunDirectory, RUN_SUMMARY_FILE } from '../../runner/bound/bound-entries.ts';
import { readHistory } from '../../runner/history/read-history.ts';
import {
  acquireRunDirectory,
  OWNER_ONLY_MODE,
  prepareRunDirectory,
  readRunFile,
  RECORD_FILES,
  RUN_REPORT_FILES,
} from '../../runner/directory/run-directory.ts';
import type { FinishedOutcome, RunOutcome } from '../decision/outcomes.ts';
import { formatCount } from '../../../base/text/format.ts';
import type { Caller } from '../../runner/caller.ts';
import type { Environment } from '../../../base/linux/process/environment.ts';
import { replaceFile } from '../../../base/linux/fs/replace-file.ts';

interface Destination {
  readonly batchDirectory: string;
  /** The directory of the dashboard, which contains the batch directory or is the same. */
  readonly root: string;
  /** The time of the merge. All runs get it, which makes them the latest batch, whenever their shards ran. */
  readonly invokedAt: string;
  /** The ID of the shards. The runs of older versions do not record it themselves. */
  readonly batchId: string | undefined;
}

/**
 * Copies the runs of the shards into one batch directory. A run that the dashboard already includes stays where it is,
 * because a copy would count twice.
 */
export function gatherRuns(
  outcomes: readonly RunOutcome[],
  destination: Destination,
  { environment, log }: Pick<Caller, 'environment' | 'log'>,
): readonly RunOutcome[] {
  const { batchDirectory, root, invokedAt, batchId } = destination;
  const known = new Map(
    (exists(root) ? readHistory(root) : [])
      .filter(({ isGone, directory }) => isGone !== true && basename(dirname(directory)) !== 'previous')
      .map((entry) => [identify(entry), resolve(root, entry.directory)]),
  );
  const placed = outcomes.map((outcome) => {
    const target = resolve(batchDirectory, outcome.run.name);
    if (outcome.type !== 'finished') return { outcome, existing: undefined };
    // A directory with only a report is not in the history yet.
    const isAtTarget = resolve(outcome.directory) === target;
    return { outcome, existing: isAtTarget ? target : known.get(identify(outcome.readReport().run)) };
  });
  const reusedCount = placed.filter(({ outcome, existing }) => isEarlierCopy(outcome, existing)).length;
  if (reusedCount > 0) {
    log(
      `${reusedCount} of ${formatCount(outcomes.length, 'run')} were merged before; unless you are repeating a merge, check that no shard is left over from an earlier batch`,
    );
  }
  const replaced = placed.flatMap(({ outcome, existing }) => (existing === undefined ? [outcome] : []));
  movePreviousRuns(
    batchDirectory,
    replaced.map(({ run }) => run),
    environment,
  );
  const gathered = placed.map(({ outcome, existing }): RunOutcome => {
    if (outcome.type !== 'finished') return outcome;
    const directory = existing ?? copyRun(outcome, join(batchDirectory, outcome.run.name), environment);
    const readReport = (): Report => {
      const report = outcome.readReport();
      return { ...report, run: { ...report.run, invokedAt, batchId } };
    };
    storeBatchTime(directory, readReport(), invokedAt);
    return { ...outcome, directory, readReport };
  });
  removePreviousRuns(
    batchDirectory,
    replaced.flatMap(({ type, run }) => (type === 'finished' ? [run] : [])),
  );
  return gathered;
}

function isEarlierCopy(outcome: RunOutcome, existing: string | undefined): boolean {
  return outcome.type === 'finished' && existing !== undefined && existing !== resolve(outcome.directory);
}

function identify({ id, startedAt, seed }: Pick<Report['run'], 'id' | 'startedAt' | 'seed'>): string {
  return JSON.stringify([id, startedAt, seed]);
}

/** Copies the whole run, or only its page if the CI job has kept only the reports. */
function copyRun({ directory: source, run }: FinishedOutcome, target: string, environment: Environment): string {
  using _lock = acquireRunDirectory(target, run.name, environment);
  const directory = prepareRunDirectory(target);
  const names = isRunDirectory(source)
    ? ['run.json', 'engine.json', ...RECORD_FILES, ...RUN_REPORT_FILES]
    : ['report.html'];
  for (const name of names.filter((each) => exists(join(source, each)))) {
    cpSync(join(source, name), join(directory, name), { recursive: true, verbatimSymlinks: true });
  }
  return directory;
}

function storeBatchTime(directory: string, report: Report, invokedAt: string): void {
  if (!isRunDirectory(directory)) return replaceFile(join(directory, RUN_SUMMARY_FILE), `${JSON.stringify(report)}\n`);
  const run = `${JSON.stringify({ ...readRunFile(directory), invokedAt, batchId: report.run.batchId }, null, 2)}\n`;
  replaceFile(join(directory, 'run.json'), run, { mode: OWNER_ONLY_MODE.file });
  replaceFile(join(directory, 'report.json'), toSafeJson(report));
}
