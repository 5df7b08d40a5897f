import type { z } from 'zod';
import { suggestKey } from './foreign-keys.ts';
import { nearName } from './near-name.ts';
import type { ProblemExtra, Problems } from './problems.ts';
import { descriptionAt, keysAt } from './schema-keys.ts';
import type { YamlPath } from './yaml.ts';
import { alternativesOf, typeName } from './issue-text.ts';

type Issue = z.core.$ZodIssue;

/** The scenario schema has these top-level keys only to reject them as not supported, so messages do not offer them. */
const RESERVED_KEYS: readonly string[] = ['variants', 'compare'];

/**
 * Say in the words of the file what zod found wrong with the value at `base`. `alsoKnown`: keys that somebody else
 * takes out of that map, for near names.
 */
export function addIssues(
  problems: Problems,
  base: YamlPath,
  error: z.ZodError,
  schema: z.ZodType,
  alsoKnown: readonly string[] = [],
): void {
  const reader = new IssueReader(problems, base, schema, alsoKnown);
  reader.addAll(error.issues, []);
}

/** A key that is none of `known`. */
export function addUnknownKey(
  problems: Problems,
  path: YamlPath,
  known: readonly string[],
  hint?: string,
): void {
  const key = String(path.at(-1));
  if (known.includes(key)) {
    // of a value that may be written in several ways
    problems.addKey(path, `'${key}' cannot be combined with the other keys here`);
    return;
  }
  problems.addKey(path, `unknown key '${key}'`, {
    expected: known.length > 0 && known.length <= 24 ? `one of ${known.join(', ')}` : undefined,
    hint,
    ...suggestKey(key, known),
  });
}

/** As keys are written here: `AT` and `at_most` are `at` and `at-most`. */
export function plainKey(key: PropertyKey): string {
  return String(key).toLowerCase().replaceAll('_', '-');
}

class IssueReader {
  readonly #problems: Problems;
  readonly #base: YamlPath;
  readonly #schema: z.ZodType;
  readonly #alsoKnown: readonly string[];

  constructor(problems: Problems, base: YamlPath, schema: z.ZodType, alsoKnown: readonly string[]) {
    this.#problems = problems;
    this.#base = base;
    this.#schema = schema;
    this.#alsoKnown = alsoKnown;
  }

  addAll(issues: readonly Issue[], inside: readonly PropertyKey[]): void {
    const placeOf = (path: readonly PropertyKey[]): string => JSON.stringify(path.map(plainKey));
    const unknown = issues.flatMap((issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => placeOf([...issue.path, key]))
        : [],
    );
    for (const issue of issues) {
      // what is missing is there, as `At-Most` or `at_most`
      const isThere =
        issue.path.length > 0 &&
        unknown.includes(placeOf(issue.path)) &&
        !this.#problems.document.has([...this.#base, ...inside, ...issue.path]);
      if (!isThere) this.#add(issue, [...inside, ...issue.path]);
    }
  }

  #add(issue: Issue, inside: readonly PropertyKey[]): void {
    const path = [...this.#base, ...inside];
    switch (issue.code) {
      case 'unrecognized_keys': {
        const isTopLevel = path.length === 0;
        const own = keysAt(this.#schema, inside).filter(
          (key) => !isTopLevel || !RESERVED_KEYS.includes(key),
        );
        const known = inside.length === 0 ? [...this.#alsoKnown, ...own] : own;
        for (const key of issue.keys) addUnknownKey(this.#problems, [...path, key], known);
        return;
      }
      case 'invalid_key': {
        const reason = issue.issues[0]?.message ?? 'it is not allowed';
        this.#problems.addKey(path, `'${String(path.at(-1))}' is not a valid name: ${reason}`);
        return;
      }
      case 'invalid_union':
        this.#union(issue, inside);
        return;
      case 'invalid_type':
        this.#say(path, [typeName(issue.expected)]);
        return;
      case 'invalid_value': {
        const values = issue.values.map(String);
        const given = this.#problems.document.textOf(path);
        if (given === undefined) this.#say(path, values);
        else {
          const near = nearName(given, values);
          this.#problems.add(path, `invalid value '${given}'`, {
            expected: values.join(', '),
            near,
          });
        }
        return;
      }
      default:
        this.#message(path, issue);
    }
  }

  /**
   * Of the branches of a union, the first that looked into the value is the one that its author meant, or the first that got
   * past the type.
   */
  #union(issue: Extract<Issue, { code: 'invalid_union' }>, inside: readonly PropertyKey[]): void {
    const isAddress = issue.errors.flat().every(({ code }) => code === 'invalid_format');
    const formats = isAddress ? alternativesOf(issue.errors) : undefined;
    if (formats !== undefined) {
      this.#say([...this.#base, ...inside], [formats]);
      return;
    }
    const wrongType = (one: Issue): boolean => one.code === 'invalid_type' && one.path.length === 0;
    const looked = (one: Issue): boolean => one.code === 'unrecognized_keys' || one.path.length > 0;
    const meant =
      issue.errors.find((branch) => branch.some(looked)) ??
      issue.errors.find((branch) => !branch.some(wrongType));
    if (meant !== undefined) {
      this.addAll(meant, inside);
      return;
    }
    const types = issue.errors
      .flat()
      .flatMap((one) => ('expected' in one ? [typeName(one.expected)] : []));
    this.#say([...this.#base, ...inside], [...new Set(types)]);
  }

  #say(path: YamlPath, expected: readonly string[]): void {
    const { document } = this.#problems;
    const wanted = expected.join(' or ');
    if (!document.has(path)) this.#missing(path, { expected: wanted });
    else {
      const isText = wanted.includes('a string');
      const cut = isText ? document.hintFor(path) : undefined;
      const hint = cut ?? quoteHint(wanted, document.textOf(path));
      this.#problems.add(path, `expected ${wanted}, not ${this.#found(path)}`, {
        hint,
        expected: this.#form(path, wanted),
      });
    }
  }

  /** How what is wanted is written. */
  #form(path: YamlPath, wanted: string): string | undefined {
    const name = String(path.at(-1) ?? '');
    if (wanted === 'a list') return `${name}: followed by one '- ' line per item, or [a, b]`;
    if (wanted !== 'a map') return undefined;
    const keys = keysAt(this.#schema, path.slice(this.#base.length));
    if (keys.length === 0 || keys.length > 12) return undefined;
    return `${name}: {${keys.map((key) => `${key}: …`).join(', ')}}`;
  }

  #message(path: YamlPath, issue: Issue): void {
    const missing: unknown = issue.code === 'custom' ? issue.params?.['missing'] : undefined;
    if (typeof missing === 'string') this.#missing(path, { expected: missing });
    else this.#problems.add(path, issue.message, { hint: this.#problems.document.hintFor(path) });
  }

  #missing(path: YamlPath, extra: ProblemExtra): void {
    const key = String(path.at(-1));
    const about = descriptionAt(this.#schema, path.slice(this.#base.length));
    const hint = about === undefined ? undefined : `add '${key}': ${about}`;
    this.#problems.add(path, `'${key}' is missing`, { hint, ...extra });
  }

  #found(path: YamlPath): string {
    const { document } = this.#problems;
    const text = document.textOf(path);
    if (text === '') return 'an empty value';
    if (text !== undefined) return `'${text}'`;
    let value = document.value;
    for (const step of path) value = (value as Record<PropertyKey, unknown> | undefined)?.[step];
    return Array.isArray(value) ? 'a list' : 'a map';
  }
}

function quoteHint(wanted: string, text: string | undefined): string | undefined {
  if (text === undefined || text === '' || wanted !== 'a string') return undefined;
  return `YAML does not read ${text} as a string; put it in quotes: '${text}'`;
}
