import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ChaosError } from '../../errors.ts';
import { ifThere } from '../../host/absent.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import { defineCommand, type Command } from '../command.ts';
import { combineExitCodes, EXIT } from '../exit-code.ts';
import type { Io } from '../io.ts';
import { checkDriver } from '../../runner/driver.ts';
import { ProcessSignals } from '../process-signals.ts';
import { withOwnNames, type Cell } from '../../runner/read/cells.ts';
import { awaitKernel } from '../run/await-kernel.ts';
import { askedCells } from '../run/asked-cells.ts';
import { indexOfAll } from '../run/index-of-all.ts';
import type { Refused } from '../run/not-run.ts';
import { runCells, type CellOutcome } from '../run/run-cells.ts';
import { newDirectoryUnder, removeIfEmpty, timeForName } from '../../runner/run-directory.ts';
import { runsAtOnce } from '../run/runs-at-once.ts';
import { runOptions, settingsSchema, type RunSettings } from '../run/run-settings.ts';
import { failedCells, type FailedCells } from '../run/last-failed.ts';
import { removeNights } from '../run/remove-nights.ts';
import { prepareSummary, writeSummary } from '../run/summary-of-all.ts';
import { prepareJunit, tellOutcomes } from '../run/tell-outcomes.ts';

export const command: Command = defineCommand({
  name: 'run',
  about: 'run scenarios and write their reports',
  positionals: [
    {
      name: 'file',
      about: 'scenarios, or directories of scenarios',
      // but for --last-failed
      required: false,
      many: true,
      file: true,
    },
  ],
  options: runOptions,
  examples: [
    ['chaos run scenarios/flaky-wan.yml', 'the main example'],
    ['chaos run scenarios/flaky-wan.yml --seeds 1..10', 'ten seeds, and a table'],
    ['chaos run --tag nightly scenarios/ --junit out.xml', 'what CI does at night'],
  ],
  schema: settingsSchema,
  run: runScenarios,
});

async function runScenarios(settings: RunSettings, io: Io): Promise<number> {
  if (settings.file.length === 0 && !settings['last-failed']) {
    throw new ChaosError('usage', 'FILE is missing: scenarios, or directories of scenarios');
  }
  await checkDriver(settings);
  if (settings.seed !== undefined && settings.seeds !== undefined) {
    throw new ChaosError('usage', '--seed and --seeds exclude each other');
  }
  if (settings['pause-at'] !== undefined && !process.stdin.isTTY) {
    throw new ChaosError('usage', '--pause-at waits for Enter, and standard input is no terminal');
  }
  if (settings.junit !== undefined) prepareJunit(settings.junit);
  prepareSummary(settings, io);
  const asked = settings['last-failed']
    ? await failedCells(settings, io)
    : { ...(await askedCells(settings, io)), settings };
  return await runAsked(asked, io);
}

async function runAsked({ cells, refused, settings }: FailedCells, io: Io): Promise<number> {
  const outcomes =
    cells.length === 0 ? [] : await runAll(withOwnNames(cells), refused, settings, io);
  if (cells.length === 0) tellOutcomes({ outcomes, refused }, settings, undefined, io);
  writeSummary({ outcomes, refused }, settings, io);
  removeNights(outcomes, settings, io);
  const nights = indexOfAll({ outcomes, refused }, settings, io);
  if (nights !== undefined && !settings.json) io.out(`nights  ${nights}\n`);
  const codes = [...refused, ...outcomes].map(({ code }) => code);
  // of the last night all had passed
  return codes.length === 0 ? EXIT.pass : combineExitCodes(codes);
}

async function runAll(
  cells: readonly Cell[],
  refused: readonly Refused[],
  settings: RunSettings,
  io: Io,
): Promise<CellOutcome[]> {
  const { out } = settings;
  const jobs = runsAtOnce(cells, settings);
  await awaitKernel(cells, settings, jobs, io);
  using interrupts = new ProcessSignals();
  const common = { settings, io, interrupts, invokedAt: new Date(), jobs };
  if (cells.length === 1) {
    if (out !== undefined) forgetJunit(out);
    const outcomes = await runCells(cells, { ...common, parent: undefined });
    tellOutcomes({ outcomes, refused }, settings, undefined, io);
    return outcomes;
  }
  const parent = out ?? newDirectoryUnder('reports', timeForName(new Date()));
  try {
    if (!settings.quiet) sayLoop(cells, jobs, parent, io);
    const outcomes = await runCells(cells, { ...common, parent });
    tellOutcomes({ outcomes, refused }, settings, parent, io);
    return outcomes;
  } finally {
    if (out === undefined) removeIfEmpty(parent);
  }
}

/** The run that is there has one. Should the new one be refused, who collects it would take it for its result. */
function forgetJunit(directory: string): void {
  if (!isRunDirectory(directory)) return;
  ifThere(undefined, () => rmSync(join(directory, 'junit.xml'), { force: true }));
}

function sayLoop(cells: readonly Cell[], jobs: number, parent: string, io: Io): void {
  const minutes = cells.reduce((sum, { inputs }) => sum + inputs.plan.longestNs, 0) / 60e9;
  io.err(
    `${cells.length.toString()} runs, ${jobs.toString()} at a time, together at most ${minutes.toFixed(1)} minutes of lab time, ` +
      `in ${parent}\n` +
      `(to go on after an interrupt: the same command with --out ${parent})\n`,
  );
}
