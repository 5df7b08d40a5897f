import { isMap } from '../../base/collections/is-map.ts';
import { getOwn } from '../../base/collections/maps.ts';
import { isCredentialName, isFreeText, isSecretValue, isSetting, MASK } from '../../base/text/secret-names.ts';
import type { YamlNode, YamlScalar } from '../../input/scenario/yaml/yaml-node.ts';
import type { YamlDocument } from '../../input/scenario/yaml/yaml.ts';
import { findInEntry } from './find-in-data.ts';
import { findAfterKeyword, type KeywordOptions } from './find-after-keyword.ts';
import { findGeneratedWords, findInArguments, findSecrets, isPlaceholder } from './find-in-text.ts';
import { maskParts } from './masker.ts';
import { COMMAND_KEYS, joinCommand, splitByArgument } from './lab-commands.ts';
import { mapValues } from '../../base/collections/map-values.ts';
import { formatParamValue, type Params } from '../../input/scenario/params.ts';
import type { Scenario } from '../../input/scenario/read-scenario.ts';

/** The values of a run's parameters, in the form of `--set`. */
type ParamTexts = Readonly<Record<string, string>>;

interface ScenarioValue {
  readonly node: YamlScalar;
  /** The keys from the root, without list indexes. */
  readonly keys: readonly string[];
  /** The list that contains the value, which may be a command. */
  readonly list: readonly string[];
}

/** Matches `$name` and `${name}`, and captures the name. */
const REFERENCE = /\$(?:\{([A-Za-z_][\w-]*)\}|([A-Za-z_][\w-]*))/gu;
/** The keys under which a scenario gives values to its parameters and loop variables. */
const ASSIGNING_KEYS = new Set(['params', 'variants', 'sweep', 'each']);
/** These values are sentences or names. */
const PROSE_KEYS = new Set(['about', 'name', 'id', 'known', 'answer', 'say', 'formerly', 'accept']);
const CONDITION_KEYS = new Set(['expect', 'measure', 'ready', 'settled', 'derived']);
/** A longer list is not a command. */
const MAX_ARGUMENTS = 100;

export function findScenarioSecrets(
  { written }: Pick<Scenario, 'written'>,
  params: Params,
  labSecrets?: readonly string[],
): ScenarioSecrets {
  return new ScenarioSecrets(written, mapValues(Object.fromEntries(params), formatParamValue), labSecrets);
}

/** Returns the values from `--set` that could be passwords. The scenario does not show whether they are. */
export function listOutsideValues(document: YamlDocument | undefined, values: readonly string[]): readonly string[] {
  return values.filter((value) => isFreeText(value) && document?.text.includes(value) === false);
}

/** Returns the value of a sweep that `formatParam` shows with a number, as in `***2`. */
export function findSweptSecret(document: YamlDocument, name: string, shown: string): string | undefined {
  return listSweptValues(listDocumentValues(document), name)[Number(/\*{3}(\d+)/u.exec(shown)?.[1]) - 1];
}

/** Finds the secrets of a scenario by their place in it, such as the key `password`, and follows its references. */
export class ScenarioSecrets {
  readonly #document: YamlDocument | undefined;
  readonly #values: readonly ScenarioValue[];
  readonly #params: ParamTexts;
  /** The parameters and loop variables whose whole value is secret. */
  readonly #secretNames: ReadonlySet<string>;

  /**
   * @param document the file as it is written, or undefined if this version cannot parse it
   * @param labSecrets a value from `--set` is secret if it is one of these
   */
  constructor(document: YamlDocument | undefined, params: ParamTexts, labSecrets: readonly string[] = []) {
    this.#document = document;
    this.#values = document === undefined ? [] : listDocumentValues(document);
    this.#params = params;
    const inLab = listOutsideValues(document, Object.values(params)).filter((value) => labSecrets.includes(value));
    const named = Object.keys(params).filter(
      (name) => isSecretValue(name, params[name]!) || inLab.includes(params[name]!),
    );
    const referenced = this.#values.flatMap((value) => this.#findSecretReferences(value));
    const isLabel = (name: string): boolean => {
      const swept = listSweptValues(this.#values, name);
      return !isCredentialName(name) && swept.length > 1 && swept.every(isSetting);
    };
    this.#secretNames = new Set([...named, ...referenced].filter((name) => !this.#hasChoices(name) && !isLabel(name)));
  }

  /**
   * Returns a parameter's value as outputs show it. The secret values of a sweep are numbered, as in `***2`, so that
   * their runs stay apart.
   */
  formatParam(name: string, text: string): string {
    const masked = this.#secretNames.has(name) ? MASK : maskParts(text, findSecrets(text, 'log'));
    const index = masked === text ? -1 : listSweptValues(this.#values, name).indexOf(text);
    return index < 0 ? masked : masked.replace(MASK, `${MASK}${index + 1}`);
  }

  /** Applies `formatParam` to `NAME=VALUE`. */
  formatAssignment(assignment: string): string {
    return assignment.replace(
      /^([^=]*)=(.*)$/su,
      (_, name: string, text: string) => `${name}=${this.formatParam(name, text)}`,
    );
  }

  isSecretParam(name: string): boolean {
    return this.#secretNames.has(name);
  }

  /** Returns the values of the parameters that are secret as a whole. */
  listParamSecrets(): readonly string[] {
    return [...this.#secretNames].flatMap((name) => getOwn(this.#params, name) ?? []);
  }

  listSecrets(): readonly string[] {
    const comments = this.#document?.text.match(/#.*/gu) ?? [];
    return [
      ...this.listParamSecrets(),
      ...Object.values(this.#params).flatMap((text) => findSecrets(text, 'log')),
      ...this.#values.flatMap((value) => this.#findWritten(value)),
      ...comments.flatMap((comment) => findSecrets(comment, 'config')),
    ];
  }

  /** Returns the words that look like secrets, but have no keyword before them. */
  listGeneratedWords(): readonly string[] {
    const texts = this.#values.flatMap(({ keys, node }) =>
      keys[0] === 'accept' || keys.at(-1) === 'about' ? [] : node.text,
    );
    return findGeneratedWords([...texts, ...Object.values(this.#params)].join('\n'));
  }

  /** Returns the names that the scenario defines, and the words of its checks. */
  listNames(): readonly string[] {
    return this.#values.flatMap(({ keys, node }) => {
      const isName = ['name', 'id'].includes(keys.at(-1) ?? '') || keys.some((key) => CONDITION_KEYS.has(key));
      return isName ? [...keys, node.text] : keys;
    });
  }

  /** Returns the file with the secrets masked in their places. Each line keeps its number. */
  maskText(options?: KeywordOptions): string {
    const secretsByNode = new Map<YamlScalar, readonly string[]>();
    // An alias leads to a node that has been visited before.
    for (const value of this.#values) {
      const secrets = [...this.#findWritten(value), ...findQuotedArguments(value, options)];
      secretsByNode.set(value.node, [...(secretsByNode.get(value.node) ?? []), ...secrets]);
    }
    const text = this.#document?.text ?? '';
    let masked = '';
    let offset = 0;
    for (const [node, secrets] of [...secretsByNode].sort(([a], [b]) => a.start - b.start)) {
      const source = text.slice(node.start, node.end);
      // With escapes or folded lines, a secret is spelled differently in the file, so the whole value is masked.
      const isWhole = secrets.some((secret) => secret === node.text || !source.includes(secret));
      masked +=
        text.slice(offset, node.start) + (isWhole ? source.replace(/\S.*/gu, MASK) : maskParts(source, secrets));
      offset = node.end;
    }
    return masked + text.slice(offset);
  }

  #findWritten(value: ScenarioValue): readonly string[] {
    const { keys, node } = value;
    const section = keys.findIndex((key) => ASSIGNING_KEYS.has(key));
    const isAssigned =
      section >= 0 && keys.at(-1) !== 'about' && keys.slice(section + 1).some((key) => this.#secretNames.has(key));
    return (isAssigned ? [node.text] : findInValue(value, (text) => text)).filter((secret) => !isPlaceholder(secret));
  }

  /** Returns the names that a value refers to in the place of a secret. */
  #findSecretReferences(value: ScenarioValue): readonly string[] {
    if (!value.node.text.includes('$')) return [];
    // A loop variable has no value yet. A value such as `router10` is a password only where any word would be one.
    const resolve = (name: string): string =>
      (getOwn(this.#params, name) ?? `each-${name}`).replace(/^[a-z]+\d{1,3}$/u, `value-${name}`);
    const secrets = findInValue(value, (text) =>
      text.replace(REFERENCE, (_, braced?: string, bare?: string) => resolve(braced ?? bare!)),
    );
    return [...value.node.text.matchAll(REFERENCE)]
      .map(([, braced, bare]) => braced ?? bare!)
      .filter(
        (name) => isSecretValue('password', resolve(name)) && secrets.some((secret) => secret.includes(resolve(name))),
      );
  }

  #hasChoices(name: string): boolean {
    const params = isMap(this.#document?.value) ? this.#document.value['params'] : undefined;
    const param = isMap(params) ? getOwn(params, name) : undefined;
    return isMap(param) && param['choices'] !== undefined;
  }
}

function listSweptValues(values: readonly ScenarioValue[], name: string): readonly string[] {
  return values.flatMap(({ keys, node }) =>
    keys.length === 2 && keys[0] === 'sweep' && keys[1] === name ? node.text : [],
  );
}

function findInValue({ node, keys, list }: ScenarioValue, resolve: (text: string) => string): readonly string[] {
  if (PROSE_KEYS.has(keys.at(-1) ?? '')) return [];
  const text = resolve(node.text);
  // The name of a parameter is judged together with its current value.
  const isParam = keys[0] === 'params' || keys[0] === 'sweep';
  const inCommand =
    list.length > MAX_ARGUMENTS ? [] : findInArguments(list.map(resolve), COMMAND_KEYS.has(keys.at(-1) ?? ''));
  return [...findInEntry(isParam ? [] : keys, text), ...inCommand.filter((secret) => text.includes(secret))];
}

function findQuotedArguments({ node, keys, list }: ScenarioValue, options?: KeywordOptions): readonly string[] {
  if (!COMMAND_KEYS.has(keys.at(-1) ?? '')) return [];
  const words = list.length === 0 || list.length > MAX_ARGUMENTS ? [node.text] : list;
  return splitByArgument(words, findAfterKeyword(joinCommand(words), options)).flatMap((ranges, i) =>
    words[i] === node.text ? ranges.map((range) => node.text.slice(...range)) : [],
  );
}

/** The runs of a sweep share their document. */
const valuesByDocument = new WeakMap<YamlDocument, readonly ScenarioValue[]>();

function listDocumentValues(document: YamlDocument): readonly ScenarioValue[] {
  if (!valuesByDocument.has(document)) valuesByDocument.set(document, listValues(document.root.node, [], []));
  return valuesByDocument.get(document)!;
}

function listValues(node: YamlNode, keys: readonly string[], list: readonly string[]): ScenarioValue[] {
  if (node.type === 'scalar') return node.text === '' ? [] : [{ node, keys, list }];
  if (node.type === 'mapping') {
    return [...node.entries].flatMap(([key, entry]) => listValues(entry.node, [...keys, key], []));
  }
  const words = node.items.flatMap(({ node: item }) => (item.type === 'scalar' ? item.text : []));
  return node.items.flatMap((item) => listValues(item.node, keys, words));
}
