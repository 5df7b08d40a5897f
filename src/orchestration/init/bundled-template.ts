import assert from 'node:assert/strict';
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { globSync } from 'tinyglobby';
import { readTextFile } from '../../base/linux/fs/text-file.ts';
import { packageRoot } from '../../experiment/kernel/package-paths.ts';
import { makePlan } from '../../experiment/plan/make-plan.ts';
import type { ScenarioFileReader } from '../../experiment/plan/plan-context.ts';
import { selectVariants } from '../../input/scenario/variants.ts';
import { DEFAULT_SEED, readScenarioLab, readScenarioFile } from '../runner/read/read-plan.ts';
import { SCHEMA_COMMENT, type InitTemplate, type TemplateFile } from './template.ts';

/**
 * Loads a bundled scenario with its lab and the other files that it reads. The scenario goes to the top of the target
 * directory. Labs stay under labs/, so the relative paths between them remain valid.
 */
export async function loadBundledTemplate(file: string): Promise<InitTemplate> {
  const scenario = readScenarioFile(file);
  const traceFiles = new Set<string>();
  const files: ScenarioFileReader = (name) => {
    const path = resolve(dirname(file), name);
    traceFiles.add(path);
    return { path, text: readTextFile(path) };
  };
  const labPaths: string[] = [];
  for (const set of selectVariants(scenario.data, {})) {
    const { topology } = await readScenarioLab(scenario, { set });
    makePlan(scenario, topology, { seed: DEFAULT_SEED, set, files });
    // The whole lab directory is copied, because the lab may mount other files from it when a parameter has a different
    // value.
    labPaths.push(dirname(topology.file), ...topology.nodes.flatMap(({ binds }) => binds.map(({ source }) => source)));
  }
  const labFiles = new Set(labPaths.flatMap(listFiles));
  return {
    scenario: {
      path: basename(file),
      content: `${SCHEMA_COMMENT}\n${scenario.text.replaceAll('../labs/', 'labs/')}`,
    },
    files: [
      ...[...labFiles].sort().map((path) => readTemplateFile(path, packageRoot)),
      ...[...traceFiles].map((path) => readTemplateFile(path, dirname(file))),
    ],
  };
}

/** Lists a file, or all files below a directory. Skips containerlab's output directories (clab-NAME). */
function listFiles(path: string): string[] {
  if (!statSync(path).isDirectory()) return [path];
  return globSync('**', { cwd: path, ignore: ['clab-*/**'] }).map((name) => join(path, name));
}

export function readTemplateFile(source: string, base: string): TemplateFile {
  const path = relative(base, source);
  assert(!path.startsWith('../'), `a bundled scenario needs ${source}, which is outside ${base}`);
  // The copy must be writable, even if the installation is read-only.
  const mode = (statSync(source).mode & 0o755) | 0o200;
  return { path, content: readFileSync(source), mode };
}
