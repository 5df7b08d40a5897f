import { join } from 'node:path';
import { ChaosError, errorMessage } from '../../../errors/chaos-error.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import { formatRunHeadline } from '../../../report/terminal-summary.ts';
import { sanitizeStrings } from '../../../report/sanitize-strings.ts';
import { combineExitCodes, EXIT, exitCodeForOutcome } from '../../exit-code.ts';
import { printError } from '../../print-error.ts';
import type { PlannedRun } from '../../../runner/read/planned-runs.ts';
import { findResumableRun, finishBatch, markAsResumable, movePreviousBatch } from './previous-batch.ts';
import { mayPauseOrKeepLab } from '../hold-options.ts';
import { printAndCaptureError } from './rejected-scenario.ts';
import type { ProcessSignals } from '../../process-signals.ts';
import { runWithRetries, type PlannedRunContext } from './run-with-retries.ts';
import { compressEvents } from '../../../runner/compress-log.ts';
import { findReportPath, shortenPath, UNFINISHED_BATCH_MARKER } from '../../../runner/run-directory.ts';
import type { FinishedRun } from '../../../runner/run.ts';
import { openBatchProgress, type BatchProgress } from '../progress/batch-progress.ts';
import { chooseStartOrder } from './concurrency.ts';
import { formatOutcomeWord, printReport } from '../output/print-report.ts';

/** The exit code and result of one planned run, or the reason why it has no result. */
export interface PlannedRunOutcome {
  readonly plannedRun: PlannedRun;
  readonly code: number;
  readonly finished?: FinishedRun | undefined;
  /** A remark for the summary, such as 'did not run'. Empty for an ordinary finished run. */
  readonly note: string;
  /** The printed error that explains why the run has no result. */
  readonly errorOutput?: string;
  /** Set if the result was reused from an interrupted batch. */
  readonly reuseNote?: string;
}

export interface BatchContext extends Omit<PlannedRunContext, 'out'> {
  readonly interrupts: ProcessSignals;
  /** The number of parallel runs. */
  readonly jobs: number;
  /** The parent of the run directories, if there are several runs. */
  readonly batchDirectory: string | undefined;
}

/**
 * The note for a run that has no result because the connection to the lab host was lost. The cause is printed once for
 * all such runs.
 */
const CONNECTION_LOST_NOTE = 'no result';

/** Executes the planned runs, `jobs` at a time. After an interrupt, no more runs start. */
export async function runQueue(
  plannedRuns: readonly PlannedRun[],
  initialContext: BatchContext,
): Promise<PlannedRunOutcome[]> {
  const outcomes: PlannedRunOutcome[] = [];
  const { settings, batchDirectory } = initialContext;
  // A directory that the user named may contain runs from an earlier batch.
  const isRestart = batchDirectory !== undefined && settings.out !== undefined;
  const reusableRuns = isRestart ? await prepareBatchDirectory(plannedRuns, batchDirectory, initialContext) : undefined;
  // A resumed batch keeps its original start time.
  const invokedAt = [...(reusableRuns?.values() ?? [])][0]?.report.run.invokedAt;
  const context = { ...initialContext, invokedAt: invokedAt ?? initialContext.invokedAt };
  using batchProgress = await openProgressIfNeeded(plannedRuns, context);
  const runContext = { ...context, batchProgress, io: batchProgress?.io ?? context.io };
  const queue = chooseStartOrder(plannedRuns, context.jobs).values();
  const worker = async (): Promise<void> => {
    // All workers share one iterator, so each takes the next waiting run.
    for (const index of queue) {
      const plannedRun = plannedRuns[index];
      if (plannedRun !== undefined)
        outcomes[index] = await runOrReuse(plannedRun, reusableRuns?.get(plannedRun), runContext);
    }
  };
  await Promise.all(Array.from({ length: context.jobs }, worker));
  const { connectionLost, isDetached } = context.runner;
  // Detached runs continue on the lab host, so throw the connection error instead of reporting them as failed.
  if (isDetached === true) connectionLost?.throwIfAborted();
  else if (outcomes.some(({ note }) => note === CONNECTION_LOST_NOTE))
    printError(connectionLost?.reason, runContext.io);
  if (
    batchDirectory !== undefined &&
    context.interrupts.receivedSignal === undefined &&
    connectionLost?.aborted !== true
  ) {
    finishBatch(outcomes.flatMap(({ finished }) => finished ?? []));
  }
  return outcomes;
}

/**
 * Opens the batch progress display, which has one line per run. It is not used for a single run, or if a run may pause
 * or keep its lab and needs the terminal for a prompt.
 */
async function openProgressIfNeeded(
  plannedRuns: readonly PlannedRun[],
  { batchDirectory, settings, io }: BatchContext,
): Promise<BatchProgress | undefined> {
  const usesSingleRunDisplay = batchDirectory === undefined || mayPauseOrKeepLab(settings);
  return usesSingleRunDisplay ? undefined : await openBatchProgress(plannedRuns.length, io, settings.quiet);
}

/** Returns the reusable runs of an interrupted batch, and moves all other earlier runs aside. */
async function prepareBatchDirectory(
  plannedRuns: readonly PlannedRun[],
  parent: string,
  context: BatchContext,
): Promise<ReadonlyMap<PlannedRun, FinishedRun>> {
  const { settings, io, interrupts } = context;
  const reusableRuns = new Map<PlannedRun, FinishedRun>();
  for (const plannedRun of plannedRuns) {
    const run = await findResumableRun(plannedRun, join(parent, plannedRun.name), context).catch(ignoreChaosError);
    if (run !== undefined) reusableRuns.set(plannedRun, run);
    if (interrupts.receivedSignal !== undefined) return reusableRuns;
  }
  // Only the lab host can confirm that a finished run is reusable. While the host is unreachable, such runs stay in
  // place.
  const needsLabHost = ({ name }: PlannedRun): boolean =>
    context.runner.connectionLost?.aborted === true && exists(join(parent, name, UNFINISHED_BATCH_MARKER));
  const runsToReplace = plannedRuns.filter((plannedRun) => !reusableRuns.has(plannedRun) && !needsLabHost(plannedRun));
  const previousDirectory = movePreviousBatch(runsToReplace, parent, io);
  if (settings.quiet) return reusableRuns;
  if (reusableRuns.size > 0) {
    io.err(`resuming an interrupted batch: ${reusableRuns.size} of ${plannedRuns.length} runs already finished\n`);
  }
  if (previousDirectory !== undefined) {
    io.err(`moved the previous batch to ${previousDirectory} until the new runs finish\n`);
  }
  return reusableRuns;
}

/**
 * Ignores a `ChaosError` from the search for a reusable run. If the problem persists, it is reported when the run
 * starts.
 */
function ignoreChaosError(error: unknown): undefined {
  if (!(error instanceof ChaosError)) throw error;
}

async function runOrReuse(
  plannedRun: PlannedRun,
  reusableRun: FinishedRun | undefined,
  context: BatchContext,
): Promise<PlannedRunOutcome> {
  const { settings, runner, io, interrupts, batchDirectory, batchProgress } = context;
  const isBatch = batchDirectory !== undefined;
  const out = isBatch ? join(batchDirectory, plannedRun.name) : settings.out;
  const getInterruptedOutcome = (): PlannedRunOutcome | undefined =>
    interrupts.exitCode === undefined
      ? undefined
      : { plannedRun, code: interrupts.exitCode, note: 'not started: interrupted' };
  // A detached run may have finished before the interrupt, so its result is still requested.
  const interruptedBefore = runner.isDetached === true ? undefined : getInterruptedOutcome();
  if (interruptedBefore !== undefined) return interruptedBefore;
  if (reusableRun !== undefined) {
    const note = `kept from an interrupted batch (started ${reusableRun.report.run.startedAt})`;
    batchProgress?.reportFinished(`${formatOutcomeWord(reusableRun.report)}  ${plannedRun.label}  ${note}`);
    return { plannedRun, code: exitCodeForRun(reusableRun, context), finished: reusableRun, note, reuseNote: note };
  }
  try {
    const finished = await runWithRetries(plannedRun, { ...context, out });
    if (isBatch) markAsResumable(finished);
    printFinishedRun(finished, plannedRun, context);
    if (isBatch) await compressEvents(finished.directory);
    const code = exitCodeForRun(finished, context);
    if (finished.writeError === undefined) return { plannedRun, code, finished, note: '' };
    const combinedCode = combineExitCodes([code, printError(finished.writeError, io)]);
    return { plannedRun, code: combinedCode, finished, note: 'reports not written' };
  } catch (error) {
    const interruptedDuring = getInterruptedOutcome();
    if (interruptedDuring !== undefined) return interruptedDuring;
    if (runner.connectionLost?.aborted === true) {
      const errorOutput = errorMessage(runner.connectionLost.reason);
      return { plannedRun, code: EXIT.cannotRunHere, errorOutput, note: CONNECTION_LOST_NOTE };
    }
    if (isBatch) io.err(`${plannedRun.label}:\n`);
    return { plannedRun, ...printAndCaptureError(error, io), note: 'did not run' };
  }
}

function exitCodeForRun(finished: FinishedRun, { settings, interrupts }: BatchContext): number {
  if (finished.internalErrorLog !== null) return EXIT.bug;
  const { exitCode } = interrupts;
  const { endReason } = finished.result;
  // With `--keep-on-failure`, the user presses Ctrl-C to stop the lab after the run. That must not change the exit
  // code.
  const wasLabKept = settings['keep-on-failure'] && ['never-ready', 'lab-failed'].includes(endReason);
  if (endReason !== 'completed' && !wasLabKept && exitCode !== undefined) return exitCode;
  const allowInconclusive = settings['allow-inconclusive'];
  return exitCodeForOutcome(finished.result.outcome, { allowInconclusive });
}

/**
 * Prints the full result of a single run, or one line for a run in a batch. `reportOutcomes` prints the batch summary.
 */
function printFinishedRun(
  finished: FinishedRun,
  plannedRun: PlannedRun,
  { settings, io, batchDirectory, batchProgress }: BatchContext,
): void {
  const { directory, report, internalErrorLog } = finished;
  if (internalErrorLog !== null) io.err(`chaos: internal error in the engine\n  details: ${internalErrorLog}\n`);
  batchProgress?.reportFinished(
    `${formatOutcomeWord(report)}  ${plannedRun.label}  ${formatRunHeadline(sanitizeStrings(report))}`,
  );
  if (settings.json) return;
  const isShownInFull = batchDirectory === undefined || mayPauseOrKeepLab(settings);
  const needsDetails = settings.verbose && report.verdict.outcome !== 'pass';
  if (!isShownInFull && !needsDetails) return;
  const reportPath = shortenPath(findReportPath(directory), io.cwd);
  printReport(report, reportPath, settings, io);
}
