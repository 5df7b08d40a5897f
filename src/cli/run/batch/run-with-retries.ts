import { existsSync, renameSync } from 'node:fs';
import { removeTree } from '../../../linux/fs/remove-tree.ts';
import type { ProgressFactory } from '../../../runner/caller.ts';
import type { Interrupts } from '../../../runner/interrupts.ts';
import { createRunRequest, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import { shortenPath } from '../../../runner/run-directory.ts';
import {
  isInvalidatedByHost,
  type RunRequest,
  type FinishedRun,
  type Runner,
} from '../../../runner/run.ts';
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
  /** when the command began */
  readonly invokedAt: string;
  /** its directory; undefined: a new one under reports/ */
  readonly out: string | undefined;
  /** of several runs: where all of them are shown; undefined: this one is shown alone */
  readonly board: BatchProgress | undefined;
}

/** Run one cell; again when the host spoiled it and `--retry-stalled` allows. */
export async function runWithRetries(
  plannedRun: PlannedRun,
  context: PlannedRunContext,
): Promise<FinishedRun> {
  const { settings, runner, io, interrupts, invokedAt, board } = context;
  let { out } = context;
  const follow: ProgressFactory = (prepared, nowMs) =>
    board === undefined
      ? startProgress(prepared, io, settings, nowMs)
      : Promise.resolve(board.follow(plannedRun.label, prepared));
  for (let retry = 1; ; retry++) {
    const request = { ...toRunRequest(plannedRun, settings), invokedAt };
    const finished = await runner.run(request, createCaller(io, interrupts), out, follow);
    const { host } = finished.result;
    if (
      !isInvalidatedByHost(finished) ||
      retry > settings['retry-stalled'] ||
      interrupts.received !== undefined
    ) {
      return finished;
    }
    // the next one takes its place
    out ??= shortenPath(finished.directory, io.cwd);
    const stalledDirectory = `${out}-stalled-${retry.toString()}`;
    // one of an earlier loop may be there
    removeTree(stalledDirectory);
    if (existsSync(out)) renameSync(out, stalledDirectory);
    io.err(
      `${plannedRun.label}: invalid run because of a problem on the host (${host.problems.join('; ')})\n`,
    );
    io.err(
      `  kept as ${stalledDirectory}; retry ${retry.toString()} of ${settings['retry-stalled'].toString()}\n`,
    );
  }
}

export function toRunRequest(plannedRun: PlannedRun, settings: RunSettings): RunRequest {
  const noFaults = plannedRun.asBefore?.noFaults ?? settings['no-faults'];
  const pauseAt = settings['pause-at'] ?? null;
  const effectiveSettings = { ...settings, ...plannedRun.asBefore };
  return {
    ...createRunRequest(plannedRun, effectiveSettings, { noFaults, pauseAt }),
    keepsFrames: settings.frames,
    ...(settings['keep-on-failure'] && { keepsLab: true }),
  };
}
