import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ifThere } from '../../host/absent.ts';
import { labeled } from '../../report/paint.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import { withOwnNames, type Cell } from '../../runner/read/cells.ts';
import { newDirectoryUnder, removeIfEmpty, timeForName } from '../../runner/run-directory.ts';
import { thisMachine, type Runner } from '../../runner/run.ts';
import { combineExitCodes, EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { ProcessSignals } from '../process-signals.ts';
import type { AskedRuns } from './asked-cells.ts';
import { awaitKernel } from './await-kernel.ts';
import { indexOfAll } from './index-of-all.ts';
import { removeNights } from './remove-nights.ts';
import { runCells, type CellOutcome } from './run-cells.ts';
import { runsAtOnce } from './runs-at-once.ts';
import { writeSummary } from './summary-of-all.ts';
import { tellOutcomes } from './tell-outcomes.ts';

/** The runs of a command, and all that is said and written of them together. Gives the exit code. */
export async function runAsked(
  { cells, refused, settings }: AskedRuns,
  runner: Runner,
  io: Io,
): Promise<number> {
  const outcomes =
    cells.length === 0
      ? []
      : await runAll({ cells: withOwnNames(cells), refused, settings }, runner, io);
  if (cells.length === 0) tellOutcomes({ outcomes, refused }, settings, undefined, io);
  writeSummary({ outcomes, refused }, settings, io);
  removeNights(outcomes, settings, io);
  const nights = indexOfAll({ outcomes, refused }, settings, io);
  if (nights !== undefined && !settings.json) io.out(`${labeled('dashboard', nights)}\n`);
  const codes = [...refused, ...outcomes].map(({ code }) => code);
  // of the last night all had passed
  return codes.length === 0 ? EXIT.pass : combineExitCodes(codes);
}

async function runAll(
  { cells, refused, settings }: AskedRuns,
  runner: Runner,
  io: Io,
): Promise<CellOutcome[]> {
  const { out } = settings;
  const jobs = runsAtOnce(cells, settings, runner.machine());
  if (runner === thisMachine) await awaitKernel(cells, settings, jobs, io);
  using interrupts = new ProcessSignals();
  const common = { settings, runner, io, interrupts, invokedAt: new Date().toISOString(), jobs };
  if (cells.length === 1) {
    if (out !== undefined) forgetJunit(out);
    const outcomes = await runCells(cells, { ...common, parent: undefined });
    tellOutcomes({ outcomes, refused }, settings, undefined, io);
    return outcomes;
  }
  const parent = out ?? newDirectoryUnder('reports', timeForName(new Date()));
  try {
    if (!settings.quiet && runner.isDetached !== true && runner.lost?.aborted !== true)
      sayLoop(cells, jobs, parent, io);
    const outcomes = await runCells(cells, { ...common, parent });
    tellOutcomes({ outcomes, refused }, settings, parent, io);
    return outcomes;
  } finally {
    if (out === undefined) removeIfEmpty(parent);
  }
}

/** The run that is there has one. Should the new one be refused, who collects it would take it for its result. */
export function forgetJunit(directory: string): void {
  if (!isRunDirectory(directory)) return;
  ifThere(undefined, () => rmSync(join(directory, 'junit.xml'), { force: true }));
}

function sayLoop(cells: readonly Cell[], jobs: number, parent: string, io: Io): void {
  const minutes = cells.reduce((sum, { inputs }) => sum + inputs.plan.longestNs, 0) / 60e9;
  io.err(
    `${cells.length.toString()} runs, ${jobs.toString()} at a time, at most ${minutes.toFixed(1)} minutes of lab time in total, ` +
      `in ${parent}\n` +
      `(to resume after an interrupt, repeat the command with --out ${parent})\n`,
  );
}
