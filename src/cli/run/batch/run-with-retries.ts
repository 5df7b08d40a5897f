import { existsSync, renameSync } from 'node:fs';
import { removeTree } from '../../../linux/fs/remove-tree.ts';
import type { ProgressFactory } from '../../../runner/caller.ts';
import type { Interrupts } from '../../../runner/interrupts.ts';
import { createRunRequest, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import { isInvalidatedByHost, type RunRequest, type FinishedRun, type Runner } from '../../../runner/run.ts';
import type { Io } from '../../io.ts';
import { createCaller } from '../../process-signals.ts';
import { startProgress } from '../progress/progress.ts';
import type { RunSettings } from '../run-settings.ts';
import type { BatchProgress } from '../progress/batch-progress.ts';

export interface PlannedRunContext {
  readonly settings: RunSettings;
  readonly runner: Runner;
  readonly io: Io;
  readonly interrupts: Interrupts;
  /** The time at which the command started. All of its runs share this value. */
  readonly invokedAt: string;
  /** The run directory. If undefined, a new one is created under reports/. */
  readonly out: string | undefined;
  /** The shared progress display of a batch. Undefined if this run is shown alone. */
  readonly batchProgress?: BatchProgress | undefined;
}

/**
 * Executes one planned run. If the host was too slow for a valid result, retries the run up to `--retry-stalled` times.
 */
export async function runWithRetries(plannedRun: PlannedRun, context: PlannedRunContext): Promise<FinishedRun> {
  const { settings, runner, io, interrupts, invokedAt, batchProgress } = context;
  let { out } = context;
  const createProgress: ProgressFactory = (runFile, nowMs) =>
    batchProgress === undefined
      ? startProgress(runFile, io, settings, nowMs)
      : Promise.resolve(batchProgress.trackRun(plannedRun.label, runFile));
  for (let retry = 1; ; retry++) {
    const request = { ...toRunRequest(plannedRun, settings), invokedAt };
    const finished = await runner.run(request, createCaller(io, interrupts), out, createProgress);
    const hasRetriesLeft = retry <= settings['retry-stalled'];
    if (!isInvalidatedByHost(finished) || !hasRetriesLeft || interrupts.receivedSignal !== undefined) return finished;
    const { host } = finished.result;
    // The retry uses the same directory.
    out ??= shortenPath(finished.directory, io.cwd);
    const stalledDirectory = `${out}-stalled-${retry}`;
    // An earlier batch may have left a directory with this name.
    removeTree(stalledDirectory);
    if (existsSync(out)) renameSync(out, stalledDirectory);
    io.err(`${plannedRun.label}: invalid run because of a problem on the host (${host.problems.join('; ')})\n`);
    io.err(`  kept as ${stalledDirectory}; retry ${retry} of ${settings['retry-stalled']}\n`);
  }
}

export function toRunRequest(plannedRun: PlannedRun, settings: RunSettings): RunRequest {
  const noFaults = plannedRun.originalSettings?.noFaults ?? settings['no-faults'];
  const pauseAt = settings['pause-at'] ?? null;
  const effectiveSettings = { ...settings, ...plannedRun.originalSettings };
  return {
    ...createRunRequest(plannedRun, effectiveSettings, { noFaults, pauseAt }),
    keepsFrames: settings.frames,
    ...(settings['keep-on-failure'] && { keepsLab: true }),
  };
}
