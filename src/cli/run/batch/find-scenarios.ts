import { statSync } from 'node:fs';
import { basename } from 'node:path';
import { stripYamlExtension } from '../../../runner/read/named-scenarios.ts';
import { ChaosError } from '../../../errors/chaos-error.ts';
import type { Scenario } from '../../../scenario/read-scenario.ts';
import type { Io } from '../../io.ts';
import { resolveScenario } from '../../resolve-scenario.ts';
import { findScenariosUnder } from '../../../runner/read/scenarios-under.ts';
import { readScenarioFile } from '../../../runner/read/read-plan.ts';
import { rejectScenario, type RejectedScenario } from './rejected-scenario.ts';

export interface FoundScenarios {
  readonly scenarios: readonly Scenario[];
  /** The files that could not be read. */
  readonly rejected: readonly RejectedScenario[];
}

/**
 * Reads the given files, and all scenarios below the given directories. Keeps only the scenarios that have all of
 * `tags`. Prints an error for each file that cannot be read.
 */
export function findScenarios(paths: readonly string[], tags: readonly string[], io: Io): FoundScenarios {
  const scenarios: Scenario[] = [];
  const rejected: RejectedScenario[] = [];
  const visited = new Set<string>();
  for (const argument of new Set(paths.flatMap((path) => expandPath(path, io)))) {
    let file = argument;
    try {
      file = resolveScenario(argument, io);
      if (visited.has(file)) continue;
      visited.add(file);
      const scenario = readScenarioFile(file);
      const scenarioTags = scenario.data.tags ?? [];
      if (tags.every((tag) => scenarioTags.includes(tag))) scenarios.push(scenario);
    } catch (error) {
      rejected.push(rejectScenario(stripYamlExtension(basename(file)), file, error, io));
    }
  }
  return { scenarios, rejected };
}

function expandPath(path: string, io: Io): readonly string[] {
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
  if (!isDirectory) return [path];
  const { scenarios, otherFiles } = findScenariosUnder(path);
  if (otherFiles.length > 0) {
    const omittedCount = otherFiles.length - MAX_LISTED_FILES;
    const names = otherFiles.slice(0, MAX_LISTED_FILES).join(', ');
    io.err(`skipped files that are not scenarios: ${names}${omittedCount > 0 ? ` and ${omittedCount} more` : ''}\n`);
  }
  if (scenarios.length === 0) {
    throw new ChaosError('not-found', `there are no scenarios in ${path}`);
  }
  return scenarios;
}

const MAX_LISTED_FILES = 5;
