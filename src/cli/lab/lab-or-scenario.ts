import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readLab, readUserFile, type LabChanges, type LoadedLab } from '../../orchestration/runner/read/read-lab.ts';
import type { Io } from '../io.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { isMap } from '../../base/collections/is-map.ts';
import { isComposeFile } from '../../input/scenario/other-tool-file.ts';
import { readYaml } from '../../input/scenario/yaml/yaml.ts';
import { readScenarioLab, readScenarioFile, type LabInputs } from '../../orchestration/runner/read/read-plan.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { selectOneVariant } from '../../input/scenario/variants.ts';

/** Reads a lab file, or the lab of a scenario. */
export async function readLabOrScenario(
  path: string,
  io: Io,
  { variant, ...inputs }: LabInputs & LabChanges & { readonly variant?: string | undefined } = {},
): Promise<LoadedLab> {
  if (isLabFile(path)) {
    if (variant !== undefined) throw new ChaosError('usage', `--variant needs a scenario, but ${path} is a lab file`);
    const read = (): LoadedLab => readLab(path, {}, inputs.driver, inputs, inputs.host);
    return inputs.installer?.(read) ?? read();
  }
  rejectLabFileOptions(path, inputs);
  const scenario = readScenarioFile(resolveScenario(path, io));
  return readScenarioLab(scenario, { ...inputs, set: selectOneVariant(scenario.data, {}, variant) });
}

/** @throws ChaosError 'usage' if an option that needs a lab file is given with a scenario */
export function rejectLabFileOptions(scenarioPath: string, changes: LabChanges): void {
  const option = (['setup', 'without'] as const).find((name) => (changes[name] ?? []).length > 0);
  if (option === undefined) return;
  throw new ChaosError('usage', `--${option} needs a lab file, but ${scenarioPath} is not one`, {
    hint: existsSync(join(scenarioPath, 'clab.yml'))
      ? `name the file: ${join(scenarioPath, 'clab.yml')}`
      : `in a scenario, write lab: { file: LAB, ${option}: ${JSON.stringify(changes[option])} }`,
  });
}

/** Recognizes a lab file by its name or its top-level keys. A path that does not exist may be a scenario name. */
export function isLabFile(path: string): boolean {
  if (/\.clab\.ya?ml$/i.test(path)) return true;
  if (path !== '-' && !existsSync(path)) return false;
  const text = readUserFile(path, 'the file');
  if (isComposeFile(text, path)) return true;
  return /^topology\s*:/m.test(text) || (/topology["']?\s*:/.test(text) && hasTopology(text, path));
}

/**
 * Parses the file and looks for a top-level `topology` key. A regular expression cannot find the key in JSON, in
 * indented YAML, or if it is quoted.
 */
function hasTopology(text: string, path: string): boolean {
  const { value } = readYaml(text, path, { yaml11Booleans: true });
  return isMap(value) && Object.hasOwn(value, 'topology');
}
