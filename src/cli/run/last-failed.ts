import { join, resolve } from 'node:path';
import { countText } from '../../check/words.ts';
import { ChaosError } from '../../errors.ts';
import { latestResults, seedKey } from '../../history/latest-results.ts';
import type { RunEntry } from '../../history/run-entry.ts';
import { exists } from '../../host/absent.ts';
import type { RunFile } from '../../record/run-file.ts';
import { optionValues } from '../../report/report-json.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import type { Cell } from '../../runner/read/cells.ts';
import type { LabPlace } from '../../runner/read/read-lab.ts';
import { liveHistory } from '../../runner/live-history.ts';
import { findHistory } from '../../runner/read-history.ts';
import { readRunFile } from '../../runner/run-directory.ts';
import { hasYamlExtension } from '../../runner/read/named-scenarios.ts';
import type { Io } from '../io.ts';
import { askedCells, type AskedCells, type AskedRuns } from './asked-cells.ts';
import { findScenarios } from './find-scenarios.ts';
import { topOf } from './index-of-all.ts';
import { sayAndKeep, type Refused } from './not-run.ts';
import type { RunSettings } from './run-settings.ts';

/** A run that is to be made again. */
interface Again {
  readonly scenario: string;
  readonly file: string;
  readonly seed: number | null;
  readonly set: readonly string[];
  readonly images: readonly string[];
  readonly asBefore?: Cell['asBefore'];
}

interface SelectedRuns {
  readonly wanted: readonly Again[];
  /** FILEs that are missing or invalid. A mistyped name must not count as "nothing to rerun". */
  readonly unreadable: readonly Refused[];
}

/**
 * `--last-failed`: repeats every latest result that is not a pass, with its seed and parameters and the current scenario file.
 * FILEs narrow the selection.
 */
export async function failedCells(
  settings: RunSettings,
  io: Io,
  host?: LabPlace,
): Promise<AskedRuns> {
  refuseOthers(settings);
  const top = topOf(settings.out, true, io.cwd) ?? io.cwd;
  const history = exists(top) ? liveHistory(findHistory(top)) : { runs: [] };
  const { runs, notRun, running } = latestResults(history);
  if (runs.length + notRun.length + running.length === 0) {
    throw new ChaosError('not-found', `--last-failed: there are no runs in ${top}`, {
      hint: 'run the same command without --last-failed first',
    });
  }
  const missed = runs.filter(({ outcome }) => outcome !== 'pass');
  const missedSeeds = new Set(missed.map(seedKey));
  const again: readonly Again[] = [
    ...missed.map((run) => rerunOf(run, top, settings)),
    ...notRun
      .filter((one) => !missedSeeds.has(seedKey(one)))
      .map(({ file, scenario, seed, variant }) => {
        return { scenario, file: file ?? scenario, seed, set: variant, images: [] };
      }),
  ];
  const { wanted, unreadable } = selected(again, settings, io);
  if (!settings.quiet && unreadable.length === 0) {
    io.err(
      wanted.length === 0
        ? 'Nothing to rerun: the selected scenarios have no failed or inconclusive latest results.\n'
        : `Rerunning ${countText(wanted.length, 'run')} that did not pass.\n`,
    );
  }
  const found = await cellsAgain(wanted, settings, io, host);
  const [only, ...more] = found.cells;
  // one run would take the directory of the night for its own
  const out =
    only === undefined ||
    more.length > 0 ||
    settings.out === undefined ||
    isRunDirectory(settings.out)
      ? settings.out
      : join(settings.out, only.name);
  const refused = [...unreadable, ...found.refused];
  return { cells: found.cells, refused, settings: { ...settings, out } };
}

function rerunOf(entry: RunEntry, top: string, settings: RunSettings): Again {
  const { scenario, seed, variant } = entry;
  const directory = join(top, entry.directory);
  if (entry.isGone !== true && isRunDirectory(directory)) {
    const run = readRunFile(directory);
    return {
      ...{ scenario, file: run.plan.file, seed },
      set: optionValues(run.command, '--set'),
      images: optionValues(run.command, '--image'),
      asBefore: placeOf(run, settings),
    };
  }
  // Only the history line is left. The directory may hold a different run by now.
  const { driver, kernel, clock } = settings;
  return {
    ...{ scenario, file: entry.file ?? scenario, seed, images: [] },
    set: variant.filter((one) => !one.startsWith('--')),
    asBefore: { driver, kernel, clock, noFaults: variant.includes('--no-faults') },
  };
}

function refuseOthers(settings: RunSettings): void {
  const { seed, seeds, set, image } = settings;
  const given = { seed, seeds, set: set[0], image: image[0] };
  const [name] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new ChaosError(
    'usage',
    `--${name} cannot be used with --last-failed, which reuses the original seeds and parameters`,
  );
}

/** Matches FILEs by path, and then by scenario name: a file may have moved, and older history files do not record it. */
function selected(again: readonly Again[], settings: RunSettings, io: Io): SelectedRuns {
  if (settings.file.length === 0) return { wanted: again, unreadable: [] };
  const { scenarios, refused } = findScenarios(settings.file, settings.tag, io);
  const wanted = again.flatMap((one) => {
    const path = resolve(io.cwd, one.file);
    const named = scenarios.find(({ file }) => resolve(io.cwd, file) === path);
    const moved = exists(path)
      ? undefined
      : scenarios.find(({ data }) => data.name === one.scenario);
    const file = (named ?? moved)?.file;
    return file === undefined ? [] : [{ ...one, file }];
  });
  return { wanted, unreadable: refused };
}

/** A kernel or a clock that is named goes before that of the run. */
function placeOf(run: RunFile, { kernel, clock }: RunSettings): Cell['asBefore'] {
  return {
    driver: run.driver,
    noFaults: run.noFaults,
    kernel: kernel === 'auto' ? run.kernel : kernel,
    clock: clock === 'auto' ? run.clock : clock,
  };
}

async function cellsAgain(
  again: readonly Again[],
  settings: RunSettings,
  io: Io,
  host: LabPlace | undefined,
): Promise<AskedCells> {
  const cells: Cell[] = [];
  const refused: Refused[] = [];
  for (const { scenario, file, seed, set, images, asBefore } of again) {
    // A bundled scenario must not stand in for a recorded file that is gone: its pass would hide the failure.
    if (hasYamlExtension(file) && !exists(resolve(io.cwd, file))) {
      const error = new ChaosError('not-found', `the scenario ${file} does not exist`, {
        hint: 'if it has moved, give its new path: chaos run --last-failed FILE',
      });
      refused.push({ scenario, file, ...sayAndKeep(error, io) });
      continue;
    }
    const { driver } = asBefore ?? settings;
    const own = { file: [file], tag: [], seed: seed ?? undefined, set, image: images, driver };
    const found = await askedCells({ ...settings, ...own }, io, host);
    // A scenario that could not run is planned in full, which may include a seed that failed earlier.
    const planned = new Set(cells.map(cellKey));
    const added = found.cells.map((cell) => ({ ...cell, asBefore }));
    cells.push(...added.filter((cell) => !planned.has(cellKey(cell))));
    refused.push(...found.refused);
  }
  return { cells, refused };
}

function cellKey({ inputs: { plan }, set, asBefore }: Cell): string {
  const parameters = Object.entries(set).map(([name, value]) => `${name}=${value}`);
  return JSON.stringify([plan.name, plan.seed, parameters.sort(), asBefore?.noFaults === true]);
}
