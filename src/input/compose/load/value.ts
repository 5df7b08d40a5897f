import type { Problem, SourcePosition } from '../../../base/errors/chaos-error.ts';

/** An integer is a bigint and a float is a number, because Compose treats them differently. */
export type ValueData = string | bigint | number | boolean | null | Value[] | Map<string, Value>;

/** An immutable part of a project. It keeps its position through aliases, `extends`, `include` and override files. */
export interface Value {
  readonly data: ValueData;
  readonly position: SourcePosition;
  readonly keyPosition?: SourcePosition | undefined;
  readonly tag?: string | undefined;
  /** Why the value is invalid. It is reported after merging, because a merge may remove the value. */
  readonly problem?: Problem;
  /** Identifies a list item. A later item with the same id replaces it. */
  readonly id?: string;
  /** `replace` discards the earlier value. `select` discards only the earlier items that this list does not repeat. */
  readonly merge?: 'replace' | 'select';
  /** Set if Compose holds this map as a list, in which `!reset` cannot find a key. */
  readonly isList?: boolean;
  readonly omitIfEmpty?: boolean;
}

const NO_ENTRIES: ReadonlyMap<string, Value> = new Map();

export function entriesOf(value: Value | undefined): ReadonlyMap<string, Value> {
  return value?.data instanceof Map ? value.data : NO_ENTRIES;
}

export function itemsOf(value: Value | undefined): readonly Value[] {
  return Array.isArray(value?.data) ? value.data : [];
}

export function get(value: Value | undefined, ...keys: readonly string[]): Value | undefined {
  return keys.reduce((parent, key) => entriesOf(parent).get(key), value);
}

/** Returns the string at `keys`, or '' if there is none. */
export function getText(value: Value | undefined, ...keys: readonly string[]): string {
  const data = get(value, ...keys)?.data;
  return typeof data === 'string' ? data : '';
}

/** Creates a value that was not written as such, at the position of the value that implies it. */
export function derive({ position }: Value, data: ValueData): Value {
  return { data, position };
}

/** Returns a map with changed entries. Undefined removes an entry. */
export function withEntries(map: Value, changes: Readonly<Record<string, Value | ValueData | undefined>>): Value {
  const data = new Map(entriesOf(map));
  for (const [key, change] of Object.entries(changes)) {
    const isValue = typeof change === 'object' && change !== null && 'position' in change;
    if (change === undefined) data.delete(key);
    else data.set(key, isValue ? change : { ...(data.get(key) ?? derive(map, null)), data: change });
  }
  return { ...map, data };
}

export function withDefaults(map: Value, defaults: Readonly<Record<string, ValueData>>): Value {
  return withEntries(map, Object.fromEntries(Object.entries(defaults).filter(([key]) => !get(map, key))));
}

/** Changes each child of a list or a map, and removes those for which `change` returns undefined. */
export function mapChildren(value: Value, change: (child: Value, key: string) => Value | undefined): Value {
  if (Array.isArray(value.data)) return { ...value, data: value.data.flatMap((item) => change(item, '') ?? []) };
  if (!(value.data instanceof Map)) return value;
  const data = new Map<string, Value>();
  for (const [key, child] of value.data) {
    const changed = change(child, key);
    if (changed !== undefined) data.set(key, changed);
  }
  return { ...value, data };
}

export function removeDuplicates(items: readonly Value[]): Value[] {
  return [...new Map(items.map((item) => [item.id ?? item, item])).values()];
}

/** Merges normalized values by Compose's rules. */
export function mergeValues(base: Value | undefined, later: Value): Value {
  if (base === undefined || later.merge === 'replace') return later;
  if (later.data === null) return base;
  if (Array.isArray(base.data) && Array.isArray(later.data)) {
    if (later.merge !== 'select') return { ...base, data: removeDuplicates([...base.data, ...later.data]) };
    const earlier = new Map(base.data.map((item) => [item.id, item]));
    return mapChildren(later, (item) => mergeValues(earlier.get(item.id), item));
  }
  if (!(base.data instanceof Map && later.data instanceof Map)) return later;
  const data = new Map(base.data);
  for (const [key, child] of later.data) data.set(key, mergeValues(data.get(key), child));
  return { ...base, data, isList: base.isList !== undefined };
}

/** Removes the entries of `base` that are tagged with `!reset` or `!override` in `written`. */
export function removeTagged(base: Value, written: Value | undefined): Value {
  if (!(written?.data instanceof Map) || base.isList === true) return base;
  return mapChildren(base, (child, key) =>
    get(written, key)?.tag === undefined ? removeTagged(child, get(written, key)) : undefined,
  );
}

/** Converts a value to JSON data with sorted keys. */
export function toPlain({ data }: Value): unknown {
  if (Array.isArray(data)) return data.map(toPlain);
  if (!(data instanceof Map)) return typeof data === 'bigint' ? Number(data) : data;
  const entries = [...data].filter(([, child]) => child.omitIfEmpty !== true || !isEmpty(child));
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, child]) => [key, toPlain(child)]));
}

function isEmpty({ data }: Value): boolean {
  return data instanceof Map ? data.size === 0 : Array.isArray(data) ? data.length === 0 : !data;
}
