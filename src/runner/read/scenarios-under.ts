import { dirname, join } from 'node:path';
import { globSync } from 'tinyglobby';
import { readTextFile } from '../../linux/fs/text-file.ts';
import { isRunDirectory } from '../bound/bound-entries.ts';
import { GENERATED_RESULTS_MARKERS } from '../run-directory.ts';
import { isOtherToolFile } from '../../scenario/other-tool-file.ts';
import { isMap } from '../../scenario/is-map.ts';
import { readYaml } from '../../scenario/yaml.ts';

export interface ScenarioSearchResult {
  readonly scenarios: readonly string[];
  /** YAML files that are not scenarios, such as daemon configurations and files of other tools. */
  readonly otherFiles: readonly string[];
}

/** Lab files, their variables files, and containerlab's output directories. */
const LAB_FILE_PATTERNS = ['**/*.clab.{yml,yaml}', '**/*_vars.{yml,yaml}', '**/*_vars.*.{yml,yaml}', '**/clab-*/**'];

/** Finds the scenarios below a directory, in sorted order. Skips the copies in run directories, and the results of hunts and reviews. */
export function findScenariosUnder(directory: string): ScenarioSearchResult {
  const options = { cwd: directory, caseSensitiveMatch: false, followSymbolicLinks: false };
  const ignore = ['**/node_modules/**'];
  const runs = globSync('**/run.json', { ...options, ignore })
    .map((name) => `${dirname(name)}/`)
    .filter((run) => isRunDirectory(join(directory, run)));
  const markers = GENERATED_RESULTS_MARKERS.map((name) => `*/**/${name}`);
  const generated = globSync(markers, { ...options, ignore }).map((name) => `${dirname(name)}/`);
  const skipped = [...runs, ...generated];
  const scenarios: string[] = [];
  const otherFiles: string[] = [];
  const yamlFiles = globSync('**/*.{yml,yaml}', { ...options, ignore: [...ignore, ...LAB_FILE_PATTERNS] });
  for (const name of yamlFiles.sort()) {
    if (skipped.some((prefix) => name.startsWith(prefix))) continue;
    const path = join(directory, name);
    (isScenario(path) ? scenarios : otherFiles).push(path);
  }
  return { scenarios, otherFiles };
}

/**
 * Keys that only scenarios have. A file with any one of them counts as a scenario, so a typo in one key does not hide
 * the file.
 */
const SCENARIO_KEYS = ['lab', 'timeline', 'probes', 'observe', 'measure', 'expect'];

const ANY_SCENARIO_KEY = new RegExp(`\\b(?:${SCENARIO_KEYS.join('|')})["']?\\s*:`, 'u');

/** An unreadable or empty file counts as a scenario, so that its error is reported. */
function isScenario(path: string): boolean {
  try {
    const text = readTextFile(path);
    if (!ANY_SCENARIO_KEY.test(text) && isOtherToolFile(text, path)) return false;
    const { value } = readYaml(text, path);
    return isMap(value) && SCENARIO_KEYS.some((key) => Object.hasOwn(value, key));
  } catch {
    return true;
  }
}
