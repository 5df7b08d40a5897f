import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { sumBy } from '../../../collections/lists.ts';
import { readOrDefault, exists } from '../../../linux/fs/read-or-default.ts';
import { formatLabeledLine } from '../../../report/paint.ts';
import { isRunDirectory } from '../../../runner/bound/bound-entries.ts';
import { withUniqueNames, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import {
  DEFAULT_REPORTS_DIRECTORY,
  createUniqueDirectory,
  removeIfEmpty,
  formatDirectoryTimestamp,
  shortenPath,
} from '../../../runner/run-directory.ts';
import { localRunner, type Runner } from '../../../runner/run.ts';
import { combineExitCodes, EXIT } from '../../exit-code.ts';
import type { Io } from '../../io.ts';
import { ProcessSignals } from '../../process-signals.ts';
import type { BatchRequest } from './plan-batch.ts';
import { waitForKernelBuild } from './await-kernel.ts';
import { updateDashboardAfterBatch, findReportsRoot } from '../output/update-dashboard.ts';
import { runQueue, type PlannedRunOutcome } from './run-queue.ts';
import { chooseConcurrency } from './concurrency.ts';
import { writeSummary } from '../output/markdown-summary.ts';
import { reportOutcomes } from '../output/report-outcomes.ts';
import { formatCount } from '../../../check/format.ts';
import { errorMessage } from '../../../errors/chaos-error.ts';
import { pruneBatches } from '../../../runner/prune-batches.ts';
import type { RunSettings } from '../run-settings.ts';
import { tableFileNames } from '../output/table-files.ts';

/** Executes the runs of a command, and prints and writes their combined results. Returns the exit code. */
export async function runBatch(
  { plannedRuns, rejected, settings }: BatchRequest,
  runner: Runner,
  io: Io,
): Promise<number> {
  const outcomes =
    plannedRuns.length === 0
      ? []
      : await runAll({ plannedRuns: withUniqueNames(plannedRuns), rejected, settings }, runner, io);
  if (plannedRuns.length === 0) reportOutcomes({ outcomes, rejected }, settings, undefined, io);
  writeSummary({ outcomes, rejected }, settings, io);
  removeOldBatches(outcomes, settings, io);
  const dashboard = updateDashboardAfterBatch({ outcomes, rejected }, settings, io);
  if (dashboard !== undefined && !settings.json) io.out(`${formatLabeledLine('dashboard', dashboard)}\n`);
  const exitCodes = [...rejected, ...outcomes].map(({ code }) => code);
  // `--last-failed` found nothing to rerun.
  return exitCodes.length === 0 ? EXIT.pass : combineExitCodes(exitCodes);
}

async function runAll(
  { plannedRuns, rejected, settings }: BatchRequest,
  runner: Runner,
  io: Io,
): Promise<PlannedRunOutcome[]> {
  const { out } = settings;
  const jobs = chooseConcurrency(plannedRuns, settings, runner.getMachineCapacity());
  if (runner === localRunner) await waitForKernelBuild(plannedRuns, settings, jobs, io);
  using interrupts = new ProcessSignals();
  const invokedAt = new Date().toISOString();
  const runAndReport = async (batchDirectory: string | undefined): Promise<PlannedRunOutcome[]> => {
    const outcomes = await runQueue(plannedRuns, { settings, runner, io, interrupts, invokedAt, jobs, batchDirectory });
    reportOutcomes({ outcomes, rejected }, settings, batchDirectory, io);
    return outcomes;
  };
  if (plannedRuns.length === 1) {
    if (out !== undefined) removeStaleJunit(out);
    return await runAndReport(undefined);
  }
  const batchDirectory = out ?? createUniqueDirectory(DEFAULT_REPORTS_DIRECTORY, formatDirectoryTimestamp(new Date()));
  try {
    if (!settings.quiet && runner.isDetached !== true && runner.connectionLost?.aborted !== true)
      printBatchHeader(plannedRuns, jobs, batchDirectory, io);
    return await runAndReport(batchDirectory);
  } finally {
    if (out === undefined) removeIfEmpty(batchDirectory);
  }
}

/** Removes the junit.xml of an old run. If the new run is rejected, a CI job would treat the old file as its result. */
export function removeStaleJunit(directory: string): void {
  if (!isRunDirectory(directory)) return;
  readOrDefault(undefined, () => rmSync(join(directory, 'junit.xml'), { force: true }));
}

function printBatchHeader(plannedRuns: readonly PlannedRun[], jobs: number, batchDirectory: string, io: Io): void {
  const minutes = sumBy(plannedRuns, ({ inputs }) => inputs.plan.longestNs) / 60e9;
  io.err(
    `${plannedRuns.length} runs, ${jobs} at a time, at most ${minutes.toFixed(1)} minutes of lab time in total, ` +
      `in ${batchDirectory}\n` +
      `(to resume after an interrupt, repeat the command with --out ${batchDirectory})\n`,
  );
}

/**
 * Removes old batches as `--keep` requests. Nothing is removed after an interrupt, so that an incomplete batch cannot
 * push out a complete one.
 */
function removeOldBatches(outcomes: readonly PlannedRunOutcome[], { keep, out }: RunSettings, io: Io): void {
  if (keep === undefined) return;
  const wasInterrupted = outcomes.some(({ code }) => code === EXIT.interrupted || code === EXIT.terminated);
  const root = findReportsRoot(out, outcomes.length > 1, io.cwd);
  if (root === undefined) {
    io.err(`--keep: nothing was removed, because ${out ?? ''} contains only this run\n`);
    return;
  }
  if (wasInterrupted || !exists(root)) return;
  try {
    const { removed, retained } = pruneBatches(root, keep, io.env, tableFileNames);
    const shortRoot = shortenPath(root, io.cwd);
    if (removed.length > 0) {
      io.err(`--keep ${keep}: removed ${formatCount(removed.length, 'run')} of older batches from ${shortRoot}\n`);
      for (const directory of removed) io.err(`  ${join(shortRoot, directory)}\n`);
    }
    for (const { directory, reason } of retained) {
      io.err(`  ${join(shortRoot, directory)} was kept: ${reason}\n`);
    }
  } catch (error) {
    // The runs have finished, so their results must still be reported.
    io.err(`--keep: ${errorMessage(error)}\n`);
  }
}
