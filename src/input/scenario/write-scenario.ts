import { CORE_SCHEMA, dump } from 'js-yaml';
import { isMap } from '../../base/collections/is-map.ts';

/** The sections in which an empty value replaces a default. */
const KEPT_IF_EMPTY: readonly string[] = ['ready', 'settled'];

/** Formats a generated scenario as YAML, with one line for each step and check. Empty sections are left out. */
export function formatScenarioYaml(sections: Readonly<Record<string, unknown>>): string {
  const present = Object.entries(sections).filter(
    ([key, value]) => value !== undefined && (KEPT_IF_EMPTY.includes(key) || !isEmpty(value)),
  );
  return dump(Object.fromEntries(present), { schema: CORE_SCHEMA, flowLevel: 2, lineWidth: -1, noRefs: true });
}

function isEmpty(value: unknown): boolean {
  return Array.isArray(value) ? value.length === 0 : isMap(value) && Object.keys(value).length === 0;
}
