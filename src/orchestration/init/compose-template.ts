import { basename, dirname, join, relative } from 'node:path';
import { globSync } from 'tinyglobby';
import { ChaosError } from '../../base/errors/chaos-error.ts';
import { packageRoot } from '../../experiment/kernel/package-paths.ts';
import { readLab } from '../runner/read/read-lab.ts';
import { toScenarioPath } from '../trials/results-directory.ts';
import { readTemplateFile } from './bundled-template.ts';
import { deriveScenario } from './derive-scenario.ts';
import type { InitTemplate } from './template.ts';

/** Returns the absolute path of each bundled Compose file, by the name of its lab. */
export function listBundledComposeFiles(): ReadonlyMap<string, string> {
  const files = globSync('labs/*/compose.yaml', { cwd: packageRoot }).sort();
  return new Map(files.map((file) => [basename(dirname(file)), join(packageRoot, file)]));
}

/**
 * Derives a scenario from a Compose file. A bundled file is copied with it.
 * @throws ChaosError 'usage' if no service keeps running
 */
export function loadComposeTemplate(file: string, directory: string, isBundled: boolean): InitTemplate {
  const { topology } = readLab(file, {});
  if (!topology.nodes.some(({ process }) => process !== undefined && !process.isOneShot)) {
    throw new ChaosError('usage', `cannot write a scenario for ${file}: it has no service that keeps running`, {
      hint: `run chaos init, and set 'lab' in the new scenario to ${file}`,
    });
  }
  if (!isBundled) return deriveScenario(topology, toScenarioPath(directory, file));
  return { ...deriveScenario(topology, relative(packageRoot, file)), files: [readTemplateFile(file, packageRoot)] };
}
