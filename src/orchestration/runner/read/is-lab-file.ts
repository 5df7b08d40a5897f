import { existsSync } from 'node:fs';
import { readUserFile } from './read-lab.ts';
import { isMap } from '../../../base/collections/is-map.ts';
import { isComposeFile } from '../../../input/scenario/other-tool-file.ts';
import { readYaml } from '../../../input/scenario/yaml/yaml.ts';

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
