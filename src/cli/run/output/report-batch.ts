import { join } from 'node:path';
import { formatCount } from '../../../check/format.ts';
import { errorMessage } from '../../../errors/chaos-error.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import { listReachedProblems } from '../../../report/format-reached.ts';
import { formatLabeledLine } from '../../../report/paint.ts';
import { listBatchFileNames } from '../../../report/batch-files.ts';
import { listComparisonProblems } from '../../../report/baseline/baseline-comparison.ts';
import { pruneBatches } from '../../../runner/prune-batches.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import { combineExitCodes, EXIT, exitCodeForError, exitCodeForOutcome } from '../../exit-code.ts';
import type { Io } from '../../io.ts';
import type { OutputSettings } from '../run-settings.ts';
import { evaluateBatchComparisons, writeComparisons } from './batch-comparison.ts';
import { evaluateBatchReached } from './batch-reached.ts';
import { writeSummary } from './markdown-summary.ts';
import { applyMismatch, type BatchResults } from './outcomes.ts';
import { reportOutcomes } from './report-outcomes.ts';
import { findReportsRoot, updateDashboardAfterBatch } from './update-dashboard.ts';

/** Prints the combined results of a batch, and writes them to all requested files. Returns the exit code. */
export function reportBatch(collected: BatchResults, settings: OutputSettings, io: Io): number {
  const outcomes = collected.outcomes.map(applyMismatch);
  const comparisons = evaluateBatchComparisons(outcomes, settings);
  const results = { ...collected, outcomes, reached: evaluateBatchReached(outcomes, settings), comparisons };
  reportOutcomes(results, settings, io);
  writeSummary(results, settings, io);
  if (results.batchDirectory !== undefined) writeComparisons(results.batchDirectory, comparisons);
  removeOldBatches(results, settings, io);
  const dashboard = updateDashboardAfterBatch(results, settings, io);
  if (dashboard !== undefined && !settings.json) io.out(`${formatLabeledLine('dashboard', dashboard)}\n`);
  const allowInconclusive = settings['allow-inconclusive'] === true;
  const exitCodes = [
    ...results.rejected.map(({ error }) => exitCodeForError(error.code)),
    ...results.outcomes.map(({ code }) => code),
    ...listReachedProblems(results.reached).map(({ outcome }) => exitCodeForOutcome(outcome, { allowInconclusive })),
    ...listComparisonProblems(comparisons).map((outcome) => exitCodeForOutcome(outcome, { allowInconclusive })),
  ];
  // `--last-failed` found nothing to rerun.
  return exitCodes.length === 0 ? EXIT.pass : combineExitCodes(exitCodes);
}

/**
 * Removes old batches as `--keep` requests. Nothing is removed after an interrupt, so that an incomplete batch cannot
 * push out a complete one.
 */
function removeOldBatches({ outcomes, batchDirectory }: BatchResults, { keep, out }: OutputSettings, io: Io): void {
  if (keep === undefined) return;
  const wasInterrupted = outcomes.some(({ code }) => code === EXIT.interrupted || code === EXIT.terminated);
  const root = findReportsRoot(out, batchDirectory !== undefined, io.cwd);
  if (root === undefined) {
    io.err(`--keep: nothing was removed, because ${out ?? ''} contains only this run\n`);
    return;
  }
  if (wasInterrupted || !exists(root)) return;
  try {
    const { removed, retained } = pruneBatches(root, keep, io.env, listBatchFileNames);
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
