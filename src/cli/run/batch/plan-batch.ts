import { ChaosError } from '../../../errors/chaos-error.ts';
import { planRuns, type PlannedRun } from '../../../runner/read/planned-runs.ts';
import type { TargetMachine } from '../../../runner/read/read-lab.ts';
import { parseSeeds } from '../../../scenario/sweep.ts';
import { parseAssignments } from '../../common-arguments.ts';
import type { Io } from '../../io.ts';
import { findScenarios } from './find-scenarios.ts';
import { checkPlanSupportsHold } from '../hold-options.ts';
import { printAndCaptureError, type RejectedScenario } from './rejected-scenario.ts';
import type { RunSettings } from '../run-settings.ts';

/**
 * A batch is the set of runs that one `chaos run` command starts. This type also lists the scenarios that could not be
 * planned.
 */
export interface PlannedBatch {
  readonly plannedRuns: readonly PlannedRun[];
  readonly rejected: readonly RejectedScenario[];
}

export interface BatchRequest extends PlannedBatch {
  /** The settings, including the output directory. */
  readonly settings: RunSettings;
}

/** Plans all runs for the given files, seeds and parameters. Also returns the scenarios that were rejected. */
export async function planBatch(settings: RunSettings, io: Io, host?: TargetMachine): Promise<PlannedBatch> {
  // These options are invalid for every scenario. A rejection would replace the scenario's latest result in the history.
  const images = parseAssignments(settings.image, '--image');
  const set = parseAssignments(settings.set);
  if (settings.seeds !== undefined) parseSeeds(settings.seeds, 'usage');
  const found = findScenarios(settings.file, settings.tag, io);
  const rejected = [...found.rejected];
  const plannedRuns: PlannedRun[] = [];
  for (const scenario of found.scenarios) {
    try {
      const scenarioRuns = await planRuns(scenario, {
        host,
        driver: settings.driver,
        images,
        set,
        // An explicit seed replaces the seeds of the scenario's sweep.
        seeds: settings.seeds ?? settings.seed?.toString(),
      });
      for (const { inputs } of scenarioRuns) checkPlanSupportsHold(inputs.plan, settings);
      plannedRuns.push(...scenarioRuns);
    } catch (error) {
      const { name } = scenario.data;
      rejected.push({ scenario: name, file: scenario.file, ...printAndCaptureError(error, io) });
    }
  }
  if (plannedRuns.length === 0 && rejected.length === 0) {
    const tags = settings.tag.map((tag) => `'${tag}'`).join(', ');
    throw new ChaosError(
      'not-found',
      `no scenario has ${settings.tag.length === 1 ? 'the tag' : 'all of the tags'} ${tags}`,
    );
  }
  return { plannedRuns, rejected };
}
