import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { ChaosError } from '../../errors.ts';
import type { Scenario } from '../../scenario/read-scenario.ts';
import type { Io } from '../io.ts';
import { resolveScenario } from '../named-scenario.ts';
import { scenariosUnder } from '../../runner/read/scenarios-under.ts';
import { readScenarioFile } from '../../runner/read/read-plan.ts';
import { sayAndKeep, type Refused } from './not-run.ts';

export interface FoundScenarios {
  readonly scenarios: readonly Scenario[];
  /** files that could not be read */
  readonly refused: readonly Refused[];
}

/** Files as they are named; of directories every scenario below them. Errors are said at once, for all files. */
export function findScenarios(
  paths: readonly string[],
  tags: readonly string[],
  io: Io,
): FoundScenarios {
  const scenarios: Scenario[] = [];
  const refused: Refused[] = [];
  const seen = new Set<string>();
  for (const given of new Set(paths.flatMap((path) => filesOf(path, io)))) {
    let file = given;
    try {
      file = resolveScenario(given, io);
      if (seen.has(file)) continue;
      seen.add(file);
      const scenario = readScenarioFile(file);
      const own = scenario.data.tags ?? [];
      if (tags.every((tag) => own.includes(tag))) scenarios.push(scenario);
    } catch (error) {
      const scenario = basename(file).replace(/\.ya?ml$/i, '');
      refused.push({ scenario, file, ...sayAndKeep(error, io) });
    }
  }
  return { scenarios, refused };
}

function filesOf(path: string, io: Io): readonly string[] {
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
  if (!isDirectory) return [path];
  const { scenarios, others } = scenariosUnder(path);
  if (others.length > 0) {
    const more = others.length - MOST_NAMES;
    const names = others.slice(0, MOST_NAMES).join(', ');
    io.err(
      `skipped files that are not scenarios: ${names}${more > 0 ? ` and ${String(more)} more` : ''}\n`,
    );
  }
  if (scenarios.length === 0) {
    throw new ChaosError('not-found', `there are no scenarios in ${path}`);
  }
  return scenarios;
}

const MOST_NAMES = 5;
