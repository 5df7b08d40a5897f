import { existsSync } from 'node:fs';
import { readLab, readUserFile, type LoadedLab } from '../../runner/read/read-lab.ts';
import type { Io } from '../io.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { isMap } from '../../scenario/is-map.ts';
import { readYaml } from '../../scenario/yaml.ts';
import { readScenarioLab, readScenarioFile, type LabInputs } from '../../runner/read/read-plan.ts';

/** A file that is a lab, or a scenario, whose lab is then meant. A lab file is one that has a topology. */
export async function readLabOrScenario(
  path: string,
  io: Io,
  inputs: LabInputs = {},
): Promise<LoadedLab> {
  return isLabFile(path)
    ? readLab(path, {}, inputs.driver, inputs.images, inputs.host)
    : readScenarioLab(readScenarioFile(resolveScenario(path, io)), inputs);
}

/** By its name or by what it says; a scenario may be named without its file. */
export function isLabFile(path: string): boolean {
  if (/\.clab\.ya?ml$/i.test(path)) return true;
  if (path !== '-' && !existsSync(path)) return false;
  const text = readUserFile(path, 'the file');
  return /^topology\s*:/m.test(text) || (/topology["']?\s*:/.test(text) && hasTopology(text, path));
}

/** Written as JSON, indented as a whole, or with its keys in quotes. */
function hasTopology(text: string, path: string): boolean {
  const { value } = readYaml(text, path, { yaml11Booleans: true });
  return isMap(value) && Object.hasOwn(value, 'topology');
}
