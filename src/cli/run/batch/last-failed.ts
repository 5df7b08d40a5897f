import { join, resolve } from 'node:path';
import { formatCount } from '../../../check/format.ts';
import { ChaosError } from '../../../errors/chaos-error.ts';
import { selectLatestResults, getSeedKey } from '../../../history/latest-results.ts';
import type { RunEntry } from '../../../history/run-entry.ts';
import { exists } from '../../../linux/fs/read-or-default.ts';
import type { RunFile } from '../../../events/run-file.ts';
import { getOptionValues } from '../../../report/build-report.ts';
import { isRunDirectory } from '../../../runner/bound/bound-entries.ts';
import { formatAssignments, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import type { TargetMachine } from '../../../runner/read/read-lab.ts';
import { findHistory, toLiveHistory } from '../../../runner/read-history.ts';
import { readRunFile } from '../../../runner/run-directory.ts';
import { hasYamlExtension } from '../../../runner/read/named-scenarios.ts';
import type { Io } from '../../io.ts';
import { planBatch, type PlannedBatch, type BatchRequest } from './plan-batch.ts';
import { findScenarios } from './find-scenarios.ts';
import { findReportsRoot } from '../output/update-dashboard.ts';
import { printAndCaptureError, type RejectedScenario } from './rejected-scenario.ts';
import type { RunSettings } from '../run-settings.ts';

/** The inputs that are needed to repeat a run that did not pass. */
interface Rerun {
  readonly scenario: string;
  readonly file: string;
  readonly seed: number | null;
  readonly set: readonly string[];
  readonly images: readonly string[];
  readonly originalSettings?: PlannedRun['originalSettings'];
}

interface SelectedRuns {
  readonly reruns: readonly Rerun[];
  /** The FILE arguments that are missing or invalid. A mistyped name must not count as "nothing to rerun". */
  readonly unreadable: readonly RejectedScenario[];
}

/**
 * Plans the runs for `--last-failed`. If the latest result of a run is not a pass, the run is repeated with its
 * original seed and parameters, but with the current scenario file. FILE arguments narrow the selection.
 */
export async function planLastFailed(settings: RunSettings, io: Io, host?: TargetMachine): Promise<BatchRequest> {
  rejectConflictingOptions(settings);
  const root = findReportsRoot(settings.out, true, io.cwd) ?? io.cwd;
  const history = exists(root) ? toLiveHistory(findHistory(root)) : { runs: [] };
  const { runs, notRun, running } = selectLatestResults(history);
  if (runs.length + notRun.length + running.length === 0) {
    throw new ChaosError('not-found', `--last-failed: there are no runs in ${root}`, {
      hint: 'run the same command without --last-failed first',
    });
  }
  const notPassed = runs.filter(({ outcome }) => outcome !== 'pass');
  const notPassedSeeds = new Set(notPassed.map(getSeedKey));
  const reruns: readonly Rerun[] = [
    ...notPassed.map((run) => toRerun(run, root, settings)),
    ...notRun
      .filter((entry) => !notPassedSeeds.has(getSeedKey(entry)))
      .map(({ file, scenario, seed, variant }) => ({
        scenario,
        file: file ?? scenario,
        seed,
        set: variant,
        images: [],
      })),
  ];
  const { reruns: selectedReruns, unreadable } = selectReruns(reruns, settings, io);
  if (settings['no-faults'] && selectedReruns.some((rerun) => rerun.originalSettings?.noFaults === false)) {
    throw new ChaosError('usage', '--no-faults cannot be used with --last-failed, which repeats the original faults', {
      hint: 'for a control run, use chaos run FILE --seed N --no-faults',
    });
  }
  if (!settings.quiet && unreadable.length === 0) {
    io.err(
      selectedReruns.length === 0
        ? 'Nothing to rerun: the selected scenarios have no failed or inconclusive latest results.\n'
        : `Rerunning ${formatCount(selectedReruns.length, 'run')} that did not pass.\n`,
    );
  }
  const planned = await planReruns(selectedReruns, settings, io, host);
  const [firstRun, ...otherRuns] = planned.plannedRuns;
  // A single run would otherwise use the batch directory as its run directory.
  const out =
    firstRun === undefined || otherRuns.length > 0 || settings.out === undefined || isRunDirectory(settings.out)
      ? settings.out
      : join(settings.out, firstRun.name);
  const rejected = [...unreadable, ...planned.rejected];
  return { plannedRuns: planned.plannedRuns, rejected, settings: { ...settings, out } };
}

function toRerun(entry: RunEntry, root: string, settings: RunSettings): Rerun {
  const { scenario, seed, variant } = entry;
  const directory = join(root, entry.directory);
  if (entry.isGone !== true && isRunDirectory(directory)) {
    const run = readRunFile(directory);
    return {
      scenario,
      file: run.plan.file,
      seed,
      set: getOptionValues(run.command, '--set'),
      images: getOptionValues(run.command, '--image'),
      originalSettings: toOriginalSettings(run, settings),
    };
  }
  // The run was removed, and only its entry in the history file is left. The directory may contain a different run by
  // now.
  const { driver, kernel, clock } = settings;
  return {
    scenario,
    file: entry.file ?? scenario,
    seed,
    images: [],
    set: variant.filter((entry) => !entry.startsWith('--')),
    originalSettings: { driver, kernel, clock, noFaults: variant.includes('--no-faults') },
  };
}

function rejectConflictingOptions(settings: RunSettings): void {
  const { seed, seeds, set, image, tag, file } = settings;
  if (tag.length > 0 && file.length === 0) {
    throw new ChaosError('usage', '--tag needs a FILE argument: the scenarios or the directory to select from');
  }
  const options = { seed, seeds, set: set[0], image: image[0] };
  const [name] = Object.entries(options).find(([, value]) => value !== undefined) ?? [];
  if (name === undefined) return;
  throw new ChaosError(
    'usage',
    `--${name} cannot be used with --last-failed, which reuses the original seeds and parameters`,
  );
}

/**
 * Selects the reruns that match the FILE arguments. Matches by path first, then by scenario name, because a file may
 * have moved and older history files do not record the path.
 */
function selectReruns(reruns: readonly Rerun[], settings: RunSettings, io: Io): SelectedRuns {
  if (settings.file.length === 0) return { reruns, unreadable: [] };
  const { scenarios, rejected } = findScenarios(settings.file, settings.tag, io);
  const selectedReruns = reruns.flatMap((entry) => {
    const path = resolve(io.cwd, entry.file);
    const matchByPath = scenarios.find(({ file }) => resolve(io.cwd, file) === path);
    const matchByName = exists(path) ? undefined : scenarios.find(({ data }) => data.name === entry.scenario);
    const file = (matchByPath ?? matchByName)?.file;
    return file === undefined ? [] : [{ ...entry, file }];
  });
  return { reruns: selectedReruns, unreadable: rejected };
}

/** Returns the settings of the original run. An explicit `--kernel` or `--clock` takes precedence. */
function toOriginalSettings(run: RunFile, { kernel, clock }: RunSettings): PlannedRun['originalSettings'] {
  return {
    driver: run.driver,
    noFaults: run.noFaults,
    kernel: kernel === 'auto' ? run.kernel : kernel,
    clock: clock === 'auto' ? run.clock : clock,
  };
}

async function planReruns(
  reruns: readonly Rerun[],
  settings: RunSettings,
  io: Io,
  host: TargetMachine | undefined,
): Promise<PlannedBatch> {
  const plannedRuns: PlannedRun[] = [];
  const rejected: RejectedScenario[] = [];
  for (const { scenario, file, seed, set, images, originalSettings } of reruns) {
    // If the recorded file no longer exists, do not fall back to a bundled scenario with the same name. That scenario
    // could pass and hide the failure.
    if (hasYamlExtension(file) && !exists(resolve(io.cwd, file))) {
      const error = new ChaosError('not-found', `the scenario ${file} does not exist`, {
        hint: 'if it has moved, give its new path: chaos run --last-failed FILE',
      });
      rejected.push({ scenario, file, ...printAndCaptureError(error, io) });
      continue;
    }
    const { driver } = originalSettings ?? settings;
    const overrides = {
      file: [file],
      tag: [],
      seed: seed ?? undefined,
      set,
      image: images,
      driver,
    };
    const planned = await planBatch({ ...settings, ...overrides }, io, host);
    // A scenario that could not run is planned with all of its seeds. Skip the seeds that are already planned because
    // they failed.
    const existingKeys = new Set(plannedRuns.map(plannedRunKey));
    const added = planned.plannedRuns.map((plannedRun) => ({ ...plannedRun, originalSettings }));
    plannedRuns.push(...added.filter((plannedRun) => !existingKeys.has(plannedRunKey(plannedRun))));
    rejected.push(...planned.rejected);
  }
  return { plannedRuns, rejected };
}

function plannedRunKey({ inputs: { plan }, set, originalSettings }: PlannedRun): string {
  return JSON.stringify([plan.name, plan.seed, formatAssignments(set).sort(), originalSettings?.noFaults === true]);
}
