import { join, resolve } from 'node:path';
import { countText } from '../../check/words.ts';
import { ChaosError } from '../../errors.ts';
import { nightsOf } from '../../history/nights.ts';
import type { NotRun } from '../../history/page-data.ts';
import type { RunEntry } from '../../history/run-entry.ts';
import { exists } from '../../host/absent.ts';
import type { RunFile } from '../../record/run-file.ts';
import { optionValues } from '../../report/report-json.ts';
import { isRunDirectory } from '../../runner/bound/bound-entries.ts';
import type { Cell } from '../../runner/read/cells.ts';
import type { LabPlace } from '../../runner/read/read-lab.ts';
import { findHistory } from '../../runner/read-history.ts';
import { readRunFile } from '../../runner/run-directory.ts';
import type { Io } from '../io.ts';
import { askedCells, type AskedCells, type AskedRuns } from './asked-cells.ts';
import { findScenarios } from './find-scenarios.ts';
import { topOf } from './index-of-all.ts';
import type { Refused } from './not-run.ts';
import type { RunSettings } from './run-settings.ts';

/** A run that is to be made again. */
interface Again {
  readonly file: string;
  readonly seed: number | null;
  readonly set: readonly string[];
  readonly images: readonly string[];
  readonly asBefore?: Cell['asBefore'];
}

/**
 * `--last-failed`: what of the newest night did not pass, was never finished or could not run, each with its seed and parameters, of
 * the scenarios as they are by now. FILEs, where there are some, choose among them.
 */
export async function failedCells(
  settings: RunSettings,
  io: Io,
  host?: LabPlace,
): Promise<AskedRuns> {
  refuseOthers(settings);
  const top = topOf(settings.out, true, io.cwd) ?? io.cwd;
  const { runs, notRun = [] } = exists(top) ? findHistory(top).data : { runs: [] };
  const newest = nightsOf(runs, notRun).at(-1);
  if (newest === undefined) {
    throw new ChaosError('not-found', `--last-failed: there is no run in ${top}`, {
      hint: 'a first night: the same command without --last-failed',
    });
  }
  const ofNight = ({ invokedAt }: RunEntry | NotRun): boolean =>
    newest.commands.includes(invokedAt);
  const missed = runs.filter((run) => ofNight(run) && run.outcome !== 'pass');
  const isThere = ({ directory }: RunEntry): boolean => isRunDirectory(join(top, directory));
  const failed = missed.filter(isThere).map(({ directory }) => readRunFile(join(top, directory)));
  const again: readonly Again[] = [
    ...failed.map((run) => ({
      file: run.plan.file,
      seed: run.plan.seed,
      set: optionValues(run.command, '--set'),
      images: optionValues(run.command, '--image'),
      asBefore: placeOf(run, settings),
    })),
    // only its figures are left: its name is that of a scenario
    ...missed
      .filter((run) => !isThere(run))
      .map(({ scenario, seed, variant }) => {
        const set = variant.filter((one) => !one.startsWith('--'));
        return { file: scenario, seed, set, images: [] };
      }),
    ...notRun.filter(ofNight).map(({ file, scenario, seed, variant }) => {
      return { file: file ?? scenario, seed, set: variant, images: [] };
    }),
  ];
  const chosen = chosenFiles(settings, io);
  const wanted = again.filter(({ file }) => chosen?.has(resolve(io.cwd, file)) !== false);
  if (!settings.quiet) {
    const what = `of the night of ${newest.at.slice(0, 16).replace('T', ' ')} UTC`;
    io.err(
      wanted.length === 0
        ? `nothing is to be run again ${what}\n`
        : `${countText(wanted.length, 'run')} again ${what}\n`,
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
  return { ...found, settings: { ...settings, out } };
}

function refuseOthers(settings: RunSettings): void {
  const { seed, seeds, set, image } = settings;
  const given = { seed, seeds, set: set[0], image: image[0] };
  const [name] = Object.entries(given).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new ChaosError('usage', `--last-failed has seeds and parameters of its own: no --${name}`);
}

function chosenFiles({ file, tag }: RunSettings, io: Io): ReadonlySet<string> | undefined {
  if (file.length === 0) return undefined;
  const { scenarios, refused } = findScenarios(file, tag, io);
  return new Set([...scenarios, ...refused].map((one) => resolve(io.cwd, one.file)));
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
  for (const { file, seed, set, images, asBefore } of again) {
    const { driver } = asBefore ?? settings;
    const own = { file: [file], tag: [], seed: seed ?? undefined, set, image: images, driver };
    const found = await askedCells({ ...settings, ...own }, io, host);
    cells.push(...found.cells.map((cell) => ({ ...cell, asBefore })));
    refused.push(...found.refused);
  }
  return { cells, refused };
}
