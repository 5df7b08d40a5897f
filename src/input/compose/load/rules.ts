import { isAbsolute, resolve } from 'node:path';
import type { Problem } from '../../../base/errors/chaos-error.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { FileScope } from './sources.ts';
import { derive, get, getText, mapChildren, removeDuplicates, type Value, type ValueData } from './value.ts';

/** Checks a value and converts it to its long syntax. An invalid value is returned with a `problem`. */
export type Rule = (value: Value, scope: FileScope, key: string) => Value;

export function reject(value: Value, problem: Omit<Problem, 'position'>, position = value.position): Value {
  // An empty value in a later file keeps the earlier value.
  const merge = value.data === null && value.problem === undefined ? {} : { merge: 'replace' as const };
  return { ...value, ...merge, data: null, problem: value.problem ?? { position, ...problem } };
}

export function rejectType(value: Value, key: string, expected: string): Value {
  const { data } = value;
  const isScalar = typeof data !== 'object';
  const found = isScalar
    ? `'${formatScalar(data)}'`
    : data === null
      ? 'empty'
      : data instanceof Map
        ? 'a map'
        : 'a list';
  const needsQuotes = isScalar && expected === 'a string';
  return reject(value, { message: `${key} cannot be ${found}`, expected, ...(needsQuotes && { hint: 'add quotes' }) });
}

/** Formats a scalar like Go's `fmt.Sprint`, which is how it reaches a container. */
export function formatScalar(data: string | bigint | number | boolean): string {
  if (typeof data !== 'number') return String(data);
  if (!Number.isFinite(data)) return Number.isNaN(data) ? 'NaN' : data > 0 ? '+Inf' : '-Inf';
  if (data === 0) return Object.is(data, -0) ? '-0' : '0';
  return Math.abs(data) >= 1e-4 && Math.abs(data) < 1e6
    ? String(data)
    : data.toExponential().replace(/(?<=e.)\d$/u, '0$&');
}

/** `convert` returns undefined for an invalid value. */
export function scalar(expected: string, convert: (data: ValueData, scope: FileScope) => ValueData | undefined): Rule {
  return (value, scope, key) => {
    const data = convert(value.data, scope);
    return data === undefined ? rejectType(value, key, expected) : { ...value, data };
  };
}

export function matching(pattern: RegExp, expected: string): Rule {
  return scalar(expected, (data) => (typeof data === 'string' && pattern.test(data) ? data : undefined));
}

export function oneOf(...choices: readonly string[]): Rule {
  return scalar(choices.join(', '), (data) => choices.find((choice) => choice === data));
}

export function integerFrom(min: number, max = 2 ** 63): Rule {
  const expected = `an integer${max < 2 ** 63 ? ` from ${min} to ${max}` : min === 0 ? ', at least 0' : ''}`;
  return scalar(expected, (data) => {
    const text = typeof data === 'object' ? '' : String(data);
    return /^[-+]?\d+$/u.test(text) && Number(text) >= min && Number(text) <= max ? BigInt(text) : undefined;
  });
}

export const string = matching(/^/u, 'a string');
export const integer = integerFrom(-(2 ** 63));
export const stringOrNumber = scalar('a string or a number', (data) =>
  typeof data === 'object' || typeof data === 'boolean' ? undefined : formatScalar(data),
);
export const boolean = scalar('true or false', (data) => {
  const text = typeof data === 'object' ? '' : String(data);
  return /^(?:true|y|yes|on)$/iu.test(text) || (/^(?:false|n|no|off)$/iu.test(text) ? false : undefined);
});

const NANOSECONDS = { ns: 1, us: 1e3, µs: 1e3, μs: 1e3, ms: 1e6, s: 1e9, m: 6e10, h: 36e11, d: 864e11, w: 6048e11 };
const DURATION_PART = /(\d+(?:\.\d*)?|\.\d+)([nuµμm]s|[smhdw])/gu;

export const duration = scalar('a duration with a unit, such as 30s or 1m30s', (data) => {
  if (typeof data !== 'string' || !/^[-+]?(?:0|#+)$/u.test(data.replaceAll('#', '!').replaceAll(DURATION_PART, '#'))) {
    return undefined;
  }
  const parts = [...data.matchAll(DURATION_PART)];
  const sum = parts.reduce((ns, [, n, unit]) => ns + Number(n) * NANOSECONDS[unit as keyof typeof NANOSECONDS], 0);
  return Math.round(data.startsWith('-') ? -sum : sum) / 1e9;
});

export const size = scalar('a size, such as 64m or 1gb', (data) => {
  const text = typeof data === 'object' ? '' : String(data);
  const [, number, unit = ''] = /^(\d+(?:\.\d*)?|\.\d+) ?(?:([kmgtp])(?:i?b)?|b)?$/iu.exec(text) ?? [];
  const power = unit === '' ? 0 : 'kmgtp'.indexOf(unit.toLowerCase()) + 1;
  return number === undefined ? undefined : Math.floor(Number(number) * 1024 ** power);
});

export function resolvePath(path: string, { directory, variables }: FileScope): string {
  const home = variables.get('HOME');
  if (path.startsWith('~') && home !== undefined) return resolve(home, `./${path.slice(1)}`);
  return isAbsolute(path) || /^(?:[a-z]:[\\/]|\\\\)/iu.test(path) ? path : resolve(directory, path);
}

export const path = scalar('a path', (data, scope) =>
  typeof data === 'string' ? resolvePath(data, scope) : undefined,
);

/** Passes through a key that chaos does not apply. */
export const unchecked: Rule = (value, scope) =>
  mapChildren(value, (child, key) =>
    key.startsWith('x-') || child.tag === '!reset' ? undefined : unchecked(child, scope, key),
  );

/** Applies `next` to the result of `rule`, unless it is invalid. */
export function then(rule: Rule, next: Rule): Rule {
  return (value, scope, key) => {
    const result = rule(value, scope, key);
    return result.problem === undefined ? next(result, scope, key) : result;
  };
}

export function marked(rule: Rule, marks: Pick<Value, 'merge' | 'omitIfEmpty'>): Rule {
  return (value, scope, key) => ({ ...rule(value, scope, key), ...marks });
}

/** Keeps a field in the model even if it is false, zero or empty. */
export function kept(rule: Rule): Rule {
  return marked(rule, { omitIfEmpty: false });
}

export function nullable(rule: Rule): Rule {
  return (value, scope, key) => (value.data === null ? value : rule(value, scope, key));
}

/** Expands the short syntax of a value, which is a string, before `rule` applies. */
export function shortOr(expand: (value: Value) => ValueData, rule: Rule): Rule {
  return (value, scope, key) =>
    rule(typeof value.data === 'string' ? { ...value, data: expand(value) } : value, scope, key);
}

export function shortFor(field: string, rule: Rule): Rule {
  return shortOr((value) => new Map([[field, value]]), rule);
}

export function oneOrMany(rule: Rule): Rule {
  return shortOr((value) => [value], rule);
}

/** A list. `identify` says which items replace each other. `item` may expand an item into a list. */
export function list(item: Rule, identify?: (item: Value) => string): Rule {
  return (value, scope, key) => {
    if (!Array.isArray(value.data)) return rejectType(value, key, 'a list');
    const items = value.data.flatMap((written) => {
      const result = item(written, scope, `an item of ${key}`);
      return Array.isArray(result.data) ? result.data : result;
    });
    const identified = items.map((each) => (identify && !each.problem ? { ...each, id: identify(each) } : each));
    return { ...value, data: removeDuplicates(identified) };
  };
}

export const strings = list(string, (item) => getText(item).replace(/=.*/su, ''));

/** Rejects repeated items, in the lists from which Compose does not remove them. */
export function distinct(rule: Rule): Rule {
  return (value, scope, key) => {
    const seen = new Set<ValueData>();
    const repeated = Array.isArray(value.data) && value.data.find(({ data }) => seen.size === seen.add(data).size);
    if (!repeated) return rule(value, scope, key);
    return reject(value, { message: `this item is already in ${key}` }, repeated.position);
  };
}

/** A map whose keys the user chooses. */
export function map(rule: Rule, keyPattern = /./su, expected = 'a name'): Rule {
  return (value, scope, key) => {
    if (!(value.data instanceof Map)) return rejectType(value, key, 'a map');
    return mapChildren(value, (child, name) => {
      if (child.tag === '!reset') return undefined;
      if (keyPattern.test(name)) return rule(child, scope, name);
      return reject(child, { message: `invalid name '${name}' in ${key}`, expected }, child.keyPosition);
    });
  };
}

export function named(rule: Rule): Rule {
  return map(rule, /^[\w.-]+$/u, "letters, digits, '.', '_' and '-'");
}

/** A map with fixed keys. A key in `knownKeys` that has no rule passes through. */
export function fields(rules: Readonly<Record<string, Rule>>, knownKeys: readonly string[] = []): Rule {
  const all = new Map([
    ...knownKeys.filter((key) => !Object.hasOwn(rules, key)).map((key) => [key, unchecked] as const),
    ...Object.entries(rules),
  ]);
  return (value, scope, parent) => {
    if (!(value.data instanceof Map)) return rejectType(value, parent, 'a map');
    return mapChildren(value, (child, key) => {
      if (key.startsWith('x-') || child.tag === '!reset') return undefined;
      const rule = all.get(key);
      if (rule !== undefined) return { omitIfEmpty: true, ...rule(child, scope, key) };
      const near = suggestName(key, all.keys());
      const message = `unknown key '${key}' in ${parent}`;
      return reject(child, { message, ...(near !== undefined && { near }) }, child.keyPosition);
    });
  };
}

export function requiring(keys: readonly string[], rule: Rule): Rule {
  return then(rule, (value, _scope, key) => {
    const missing = keys.find((name) => get(value, name) === undefined);
    return missing === undefined ? value : reject(value, { message: `${key} needs the key '${missing}'` });
  });
}

/** A map that may also be written as a list of strings. `toEntry` converts an item. */
export function listOr(toEntry: (item: Value, scope: FileScope) => [string, ValueData], rule: Rule): Rule {
  return (value, scope, key) => {
    if (!Array.isArray(value.data)) return rule(value, scope, key);
    const entries = value.data.map((item, index): [string, Value] => {
      if (typeof item.data !== 'string') return [`item-${index}`, rejectType(item, `an item of ${key}`, 'a string')];
      const [name, data] = toEntry(item, scope);
      return [name, derive(item, data)];
    });
    return rule({ ...value, data: new Map(entries) }, scope, key);
  };
}

/** A map of scalars, or a list of `NAME=value`. With `inherits`, a name alone stands for the variable of that name. */
export function dictionary(inherits: boolean): Rule {
  const entry = scalar('a string, a number or a boolean', (data) => {
    if (data === null) return inherits ? null : '';
    return typeof data === 'object' ? undefined : formatScalar(data);
  });
  const rule = listOr(
    (item, { variables }) => {
      const [, name = '', text] = /^([^=]*)(?:=(.*))?$/su.exec(getText(item)) ?? [];
      return [name, text ?? (inherits ? variables.get(name) : undefined) ?? null];
    },
    map(marked(entry, { merge: 'replace' }), inherits ? /(?:^|\S)$/u : /^/u, 'a name that does not end with a space'),
  );
  return (value, scope, key) => ({ ...rule(value, scope, key), isList: Array.isArray(value.data) });
}
