import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { readLab, type LabChanges, type LoadedLab } from '../../orchestration/runner/read/read-lab.ts';
import type { Io } from '../io.ts';
import { resolveScenario } from '../resolve-scenario.ts';
import { readScenarioLab, readScenarioFile, type LabInputs } from '../../orchestration/runner/read/read-plan.ts';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { selectOneVariant } from '../../input/scenario/variants.ts';
import { isLabFile } from '../../orchestration/runner/read/is-lab-file.ts';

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
