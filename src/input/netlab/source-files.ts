import { dirname, join, relative } from 'node:path';
import { isMap } from '../../base/collections/is-map.ts';
import { readYaml } from '../scenario/yaml/yaml.ts';
import type { FileReader } from './inventory.ts';

/**
 * Returns the name of netlab's topology, followed by the defaults files in its directory in order of precedence. The
 * inventory's header has their paths on the machine that created it.
 */
export function listSourceFiles(directory: string, readFile: FileReader): readonly [string, ...string[]] {
  const [header = ''] =
    /^# Ansible inventory created from .*/u.exec(readFile(join(directory, 'hosts.yml')) ?? '') ?? [];
  const [topology = 'topology.yml', ...defaults] = [...header.matchAll(/'([^']+)'/gu)].map(([, path = '']) => path);
  const toName = (path: string): string => relative(dirname(topology), path);
  const names = defaults.filter((path) => !path.startsWith('package:')).map(toName);
  return [toName(topology), ...names.filter((name) => !name.startsWith('../'))];
}

/** Reads `defaults.tc.enable`, which the inventory lacks. Returns undefined if no source file sets it. */
export function readIsTcEnabled(directory: string, readFile: FileReader): boolean | undefined {
  for (const [index, name] of listSourceFiles(directory, readFile).entries()) {
    const path = join(directory, name);
    const text = readFile(path);
    if (text?.includes('enable') !== true) continue;
    const { value } = readYaml(text, path, { yaml11Booleans: true });
    const setting = findSetting(value, index === 0 ? 'defaults.tc.enable' : 'tc.enable');
    if (setting !== undefined) return Boolean(setting);
  }
  return undefined;
}

/** netlab reads a key with dots as nested maps. */
function findSetting(parent: unknown, name: string): unknown {
  return Object.entries(isMap(parent) ? parent : {})
    .filter(([key]) => `${name}.`.startsWith(`${key}.`))
    .map(([key, value]) => (key === name ? value : findSetting(value, name.slice(key.length + 1))))
    .find((value) => value !== undefined);
}
