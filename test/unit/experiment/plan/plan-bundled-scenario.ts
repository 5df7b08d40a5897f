import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readTopology } from '../../../../src/input/clab/read-topology.ts';
import { makePlan } from '../../../../src/experiment/plan/make-plan.ts';
import type { Plan } from '../../../../src/experiment/plan/plan.ts';
import { labEnvironment } from '../../../../src/input/scenario/lab-environment.ts';
import { readScenario } from '../../../../src/input/scenario/read-scenario.ts';

const root = fileURLToPath(new URL('../../../..', import.meta.url));
export const scenarioDirectory = join(root, 'scenarios');

/** Plans a scenario whose paths are relative to `directory`. */
export function planScenarioText(
  text: string,
  file: string,
  set: Record<string, string> = {},
  directory = scenarioDirectory,
): Plan {
  const scenario = readScenario(text, file);
  assert.ok(scenario.lab.type === 'file');
  const files = (name: string): { path: string; text: string } => {
    const path = join(directory, name);
    return { path, text: readFileSync(path, 'utf8') };
  };
  const labFile = files(scenario.lab.file);
  const environment = { HOME: '/root', ...labEnvironment(scenario, set) };
  return makePlan(scenario, readTopology(labFile.text, labFile.path, { environment }), { seed: 1, set, files });
}

/** @param file a path such as scenarios/two-nodes.yml */
export function planBundledScenario(file: string, set: Record<string, string> = {}): Plan {
  return planScenarioText(readFileSync(join(root, file), 'utf8'), file, set, dirname(join(root, file)));
}
