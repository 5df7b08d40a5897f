import { ChaosError } from '../../errors.ts';
import { cellsOf, type Cell } from '../../runner/read/cells.ts';
import type { LabPlace } from '../../runner/read/read-lab.ts';
import type { Io } from '../io.ts';
import { findScenarios } from './find-scenarios.ts';
import { checkHold } from './hold-options.ts';
import { sayAndKeep, type Refused } from './not-run.ts';
import { readAssignments, type RunSettings } from './run-settings.ts';

export interface AskedCells {
  readonly cells: readonly Cell[];
  readonly refused: readonly Refused[];
}

export interface AskedRuns extends AskedCells {
  /** with the directory that they go to */
  readonly settings: RunSettings;
}

/** Every run that files, seeds and parameters ask for, and scenarios of which none can be made. */
export async function askedCells(
  settings: RunSettings,
  io: Io,
  host?: LabPlace,
): Promise<AskedCells> {
  const found = findScenarios(settings.file, settings.tag, io);
  const refused = [...found.refused];
  const cells: Cell[] = [];
  for (const scenario of found.scenarios) {
    try {
      const own = await cellsOf(scenario, {
        host,
        driver: settings.driver,
        images: readAssignments(settings.image, '--image'),
        set: readAssignments(settings.set),
        // a seed that is named replaces the seeds of the file's sweep
        seeds: settings.seeds ?? settings.seed?.toString(),
      });
      for (const { inputs } of own) checkHold(inputs.plan, settings);
      cells.push(...own);
    } catch (error) {
      const { name } = scenario.data;
      refused.push({ scenario: name, file: scenario.file, ...sayAndKeep(error, io) });
    }
  }
  if (cells.length === 0 && refused.length === 0) {
    const tags = settings.tag.map((tag) => `'${tag}'`).join(', ');
    throw new ChaosError(
      'not-found',
      `no scenario has ${settings.tag.length === 1 ? 'the tag' : 'all of the tags'} ${tags}`,
    );
  }
  return { cells, refused };
}
