import { existsSync, renameSync } from 'node:fs';
import { removeTree } from '../../host/remove-tree.ts';
import type { Follow } from '../../runner/caller.ts';
import type { Interrupts } from '../../runner/interrupts.ts';
import { askedRun, type Cell } from '../../runner/read/cells.ts';
import { shortPath } from '../../runner/run-directory.ts';
import { isSpoiled, type AskedRun, type FinishedRun, type Runner } from '../../runner/run.ts';
import type { Io } from '../io.ts';
import { callerOf } from '../process-signals.ts';
import { startProgress } from './progress.ts';
import type { RunSettings } from './run-settings.ts';
import type { RunsBoard } from './runs-board.ts';

export interface CellContext {
  readonly settings: RunSettings;
  readonly runner: Runner;
  readonly io: Io;
  readonly interrupts: Interrupts;
  /** when the command began */
  readonly invokedAt: string;
  /** its directory; undefined: a new one under reports/ */
  readonly out: string | undefined;
  /** of several runs: where all of them are shown; undefined: this one is shown alone */
  readonly board: RunsBoard | undefined;
}

/** Run one cell; again when the host spoiled it and `--retry-stalled` allows. */
export async function runCell(cell: Cell, context: CellContext): Promise<FinishedRun> {
  const { settings, runner, io, interrupts, invokedAt, board } = context;
  let { out } = context;
  const follow: Follow = (prepared, nowMs) =>
    board === undefined
      ? startProgress(prepared, io, settings, nowMs)
      : Promise.resolve(board.follow(cell.label, prepared));
  for (let retry = 1; ; retry++) {
    const asked = { ...askedOf(cell, settings), invokedAt };
    const finished = await runner.run(asked, callerOf(io, interrupts), out, follow);
    const { host } = finished.result;
    if (
      !isSpoiled(finished) ||
      retry > settings['retry-stalled'] ||
      interrupts.seen !== undefined
    ) {
      return finished;
    }
    // the next one takes its place
    out ??= shortPath(finished.directory, io.cwd);
    const kept = `${out}-stalled-${retry.toString()}`;
    // one of an earlier loop may be there
    removeTree(kept);
    if (existsSync(out)) renameSync(out, kept);
    io.err(
      `${cell.label}: invalid run because of a problem on the host (${host.problems.join('; ')})\n`,
    );
    io.err(
      `  kept as ${kept}; retry ${retry.toString()} of ${settings['retry-stalled'].toString()}\n`,
    );
  }
}

export function askedOf(cell: Cell, settings: RunSettings): AskedRun {
  const noFaults = cell.asBefore?.noFaults ?? settings['no-faults'];
  const pauseAt = settings['pause-at'] ?? null;
  const place = { ...settings, ...cell.asBefore };
  return {
    ...askedRun(cell, place, { noFaults, pauseAt }),
    keepsFrames: settings.frames,
    ...(settings['keep-on-failure'] && { keepsLab: true }),
  };
}
