import { isMap } from '../../../base/collections/is-map.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { COMPOSE_KEYS, type KeyTable } from '../key-table.ts';
import type { Translation } from './translation.ts';

/** Reports every key that chaos does not apply. Keys that are ignored for the same reason share a notice. */
export function checkKeys(translation: Translation): void {
  const ignoredKeys = new Map<string, { readonly path: YamlPath; readonly names: Set<string> }>();
  const ignore = (path: YamlPath, name: string, message: string): void => {
    ignoredKeys.getOrInsert(message, { path, names: new Set() }).names.add(name);
  };
  const visit = (parent: unknown, parentPath: YamlPath, prefix: string, keys: KeyTable): void => {
    for (const [key, value] of isMap(parent) ? Object.entries(parent) : []) {
      const [path, name, support] = [[...parentPath, key], prefix + key, keys.get(key)];
      if (support === undefined) {
        if (key.startsWith('x-')) continue;
        const near = suggestName(key, keys.keys());
        const expected = 'a key of the Compose specification, or one that starts with x-';
        translation.refuse(path, { message: `unknown key '${key}'`, expected, ...(near && { near }) }, 'key');
      } else if (support.type === 'map') {
        visit(value, path, `${name}.`, support.keys);
      } else if (support.type === 'entries') {
        for (const [id, entry] of listEntries(value)) {
          visit(entry, [...path, id], name === 'services' ? '' : `${name}.`, support.keys);
        }
      } else if (support.type === 'applied' || isUnset(value)) {
        continue;
      } else if (support.type === 'unused') {
        ignore(path, name, 'ignored, without an effect on the test');
      } else if (!hasOnlyValues(value, support.except)) {
        if (support.type === 'ignored') ignore(path, name, `ignored: ${support.reason}`);
        else translation.refuse(path, { message: `'${name}' is not supported: ${support.reason}` }, 'key');
      }
    }
  };
  visit(translation.project.model, [], '', COMPOSE_KEYS);
  for (const [message, { path, names }] of ignoredKeys) translation.notify(path, [...names].join(', '), message);
}

function listEntries(value: unknown): Iterable<readonly [string | number, unknown]> {
  if (Array.isArray(value)) return value.entries();
  return isMap(value) ? Object.entries(value) : [];
}

function isUnset(value: unknown): boolean {
  return value === null || value === '' || (typeof value === 'object' && Object.keys(value).length === 0);
}

/** A device counts as its path, if it has the same path in the container. */
function hasOnlyValues(value: unknown, allowed: readonly string[]): boolean {
  return [value].flat().every((item) => {
    const paths = isMap(item) ? [item['source'], item['target']] : String(item).split(':').slice(0, 2);
    return paths.every((path) => path === paths[0] && allowed.includes(String(path)));
  });
}
