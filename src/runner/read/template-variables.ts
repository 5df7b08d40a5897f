import { readdirSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { readTextFile } from '../../linux/fs/text-file.ts';
import { exists } from '../../linux/fs/read-or-default.ts';
import { isMap } from '../../scenario/is-map.ts';
import type { TemplateValue } from '../../lab/clab/template-functions.ts';
import { readVariables } from '../../lab/clab/read-variables.ts';

/**
 * What the variables files beside a lab file say: `x.clab.yml` has `x.clab_vars.yml` (or .yaml, .json) and
 * `x.clab_vars.<more>.yml`, merged in alphabetical order, as containerlab finds them. undefined where there are none.
 */
export function readTemplateVariables(labFile: string): TemplateValue {
  const directory = dirname(labFile);
  const stem = `${basename(labFile, extname(labFile))}_vars.`;
  if (!exists(directory)) return undefined;
  const names = readdirSync(directory)
    .filter((name) => name.startsWith(stem) && /\.(?:ya?ml|json)$/.test(name))
    .sort();
  let merged: Readonly<Record<string, TemplateValue>> | undefined;
  for (const name of names) {
    const file = join(directory, name);
    const variables = readVariables(readTextFile(file), file);
    // a map of a later file takes the place of the earlier one, whole: containerlab merges the uppermost keys alone
    if (isMap(variables)) merged = { ...merged, ...(variables as Record<string, TemplateValue>) };
  }
  return merged;
}
