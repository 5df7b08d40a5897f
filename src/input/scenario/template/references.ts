import { ExpressionError } from '../expression/expression-error.ts';
import { PARAM_REFERENCE } from '../params.ts';
import type { ProblemCollector } from '../problem-collector.ts';
import { stepKeys } from '../schema/schema-step.ts';
import type { YamlEntry, YamlNode, YamlNodeRef, YamlScalar } from '../yaml/yaml-node.ts';
import type { YamlPath } from '../yaml/yaml.ts';
import { toOperand } from './operand.ts';
import { isShellScriptAt, toShellWord } from './shell-word.ts';

/** `${name}`, `${name.field}` or `${name in s}` in a string. */
export interface Reference {
  readonly text: string;
  readonly offset: number;
  readonly name: string;
  readonly field: string | undefined;
  readonly unit: string | undefined;
}

/** Provides the values of the references in one part of a scenario. */
export interface ReferenceScope {
  /** Returns whether the scope defines `name` for the string at `path`. */
  has(name: string, path: YamlPath): boolean;
  /**
   * Returns the replacement, or undefined to keep the reference. A string is data, and a node is scenario text.
   * @throws ExpressionError
   */
  resolve(reference: Reference, path: YamlPath): string | YamlNode | undefined;
  /** Whether the keys of maps can contain references too. */
  readonly hasKeys: boolean;
}

const REFERENCE = /(\$?)\$\{([A-Za-z_][\w-]*)(?:\.([\w-]+))?(?: in ([^\s{}]+))?\}/gu;

const EXPRESSION_SECTIONS: readonly PropertyKey[] = ['ready', 'timeline', 'recovery', 'settled', 'measure', 'expect'];
const TEXT_KEYS: readonly PropertyKey[] = ['name', 'formerly', 'about', 'known'];

const MAX_NODES = 1_000_000;
const MAX_CHARACTERS = 32 * 2 ** 20;

/** Lists the references in a text, except for those that are escaped as `$${name}`. */
export function findReferences(text: string): readonly Reference[] {
  return [...text.matchAll(REFERENCE)].flatMap((match) => (match[1] === '' ? [toReference(match)] : []));
}

function toReference({ 0: text, 2: name = '', 3: field, 4: unit, index: offset }: RegExpExecArray): Reference {
  return { text, offset, name, field, unit };
}

/** Copies parts of a scenario with their references replaced. The copies keep the positions of the originals. */
export class ReferenceReplacer {
  readonly #problems: ProblemCollector;
  #nodeCount = 0;
  #characterCount = 0;

  constructor(problems: ProblemCollector) {
    this.#problems = problems;
  }

  /** @throws ChaosError 'invalid' if all copies together are too large */
  replace<T extends YamlNodeRef>(ref: T, path: YamlPath, scope: ReferenceScope, isScript = false): T {
    const { node } = ref;
    this.#count(path, 1, 0);
    if (node.type === 'scalar') return { ...ref, node: this.#replaceScalar(node, path, scope, isScript) };
    if (node.type === 'sequence') {
      const words = node.items.map((item) => (item.node.type === 'scalar' ? item.node.text : ''));
      const items = node.items.map((item, index) => {
        const copy = this.replace(item, [...path, index], scope, isShellScriptAt(words, index));
        if (copy.node.type === 'scalar') words[index] = copy.node.text;
        return copy;
      });
      return { ...ref, node: { ...node, items } };
    }
    const entries = new Map<string, YamlEntry>();
    for (const [key, entry] of node.entries) {
      const entryPath = [...path, key];
      const newKey = scope.hasKeys ? this.replaceKey(entryPath, scope) : key;
      if (entries.has(newKey)) this.#problems.addAtKey(entryPath, `duplicate key '${newKey}'`);
      entries.set(newKey, this.replace(entry, entryPath, scope, isLedgerScript(entryPath)));
    }
    return { ...ref, node: { ...node, entries } };
  }

  /** Returns the last key of `path` with its references replaced. */
  replaceKey(path: YamlPath, scope: ReferenceScope): string {
    const key = String(path.at(-1));
    try {
      return this.#replaceText(key, path, scope, false).text;
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      this.#problems.addAtKey(path, error.message, error);
      return key;
    }
  }

  #replaceScalar(node: YamlScalar, path: YamlPath, scope: ReferenceScope, isScript: boolean): YamlNode {
    const [first] = findReferences(node.text);
    const replaced = this.#problems.attempt(path, (): YamlNode => {
      const isWhole = first?.text === node.text;
      const value = isWhole ? scope.resolve(first, path) : undefined;
      if (typeof value === 'object' && value.type !== 'scalar') {
        return this.replace({ offset: node.start, node: value }, path, NO_REFERENCES).node;
      }
      const { text, shifts } = this.#replaceText(node.text, path, scope, isScript && !isWhole);
      if (shifts.length === 0) return node;
      const toWrittenIndex = (index: number): number => {
        const shift = shifts.findLast(({ start }) => start <= index);
        if (shift === undefined) return index;
        return index < shift.end ? shift.writtenStart : shift.writtenEnd + index - shift.end;
      };
      return { ...node, value: text, text, origin: { node, toWrittenIndex } };
    });
    return replaced ?? node;
  }

  /** @throws ExpressionError */
  #replaceText(
    written: string,
    path: YamlPath,
    scope: ReferenceScope,
    isScript: boolean,
  ): { readonly text: string; readonly shifts: readonly Shift[] } {
    const shifts: Shift[] = [];
    let text = '';
    let writtenEnd = 0;
    this.#count(path, 0, written.length);
    for (const match of written.matchAll(REFERENCE)) {
      const reference = toReference(match);
      const isEscaped = match[1] !== '';
      // The planner removes the escapes in settings.
      if (isEscaped && (isSetting(path) || !scope.has(reference.name, path))) continue;
      const value = isEscaped ? reference.text.slice(1) : scope.resolve(reference, path);
      if (value === undefined) continue;
      text += written.slice(writtenEnd, reference.offset);
      writtenEnd = reference.offset + reference.text.length;
      let inserted = toText(value, reference);
      const before = isScript ? written.slice(0, reference.offset).replaceAll(REFERENCE, 'x') : '';
      const quote = (part: string): string => toShellWord(part, before, reference);
      if (isScript) inserted = typeof value === 'string' ? quote(inserted) : quoteAroundReferences(inserted, quote);
      else if (isExpression(path, inserted + written)) inserted = toOperand(inserted, written, match.index, writtenEnd);
      if (typeof value === 'string' && isSetting(path)) inserted = escapeDollars(inserted, written[writtenEnd] ?? '');
      this.#count(path, 0, inserted.length + before.length);
      shifts.push({ start: text.length, end: text.length + inserted.length, writtenStart: match.index, writtenEnd });
      text += inserted;
    }
    return { text: text + written.slice(writtenEnd), shifts };
  }

  #count(path: YamlPath, nodes: number, characters: number): void {
    this.#nodeCount += nodes;
    this.#characterCount += characters;
    if (this.#nodeCount <= MAX_NODES && this.#characterCount <= MAX_CHARACTERS) return;
    this.#problems.add(path, "the scenario is too large after replacing 'each' and ${...}", {
      expected: 'at most 1,000,000 values and 32 MiB of text',
    });
    this.#problems.throwIfAny();
  }
}

/** The range of a replacement in the new text, and of its reference in the written text. */
interface Shift {
  readonly start: number;
  readonly end: number;
  readonly writtenStart: number;
  readonly writtenEnd: number;
}

const NO_REFERENCES: ReferenceScope = { has: () => false, resolve: () => undefined, hasKeys: false };

/** @throws ExpressionError */
function toText(value: string | YamlNode, { text, offset }: Reference): string {
  if (typeof value === 'string') return value;
  if (value.type === 'scalar') return value.text;
  const [field] = value.type === 'mapping' ? value.entries.keys() : [];
  throw new ExpressionError(offset, `${text} is a ${value.type === 'mapping' ? 'map' : 'list'}, not a text`, {
    hint:
      field === undefined || text.includes('.')
        ? 'it can only replace a whole value'
        : `select a field, as in ${text.slice(0, -1)}.${field}}`,
  });
}

/** Leaves the references in a loop item intact. Their values are quoted when they are replaced. */
function quoteAroundReferences(text: string, quote: (part: string) => string): string {
  let result = '';
  let end = 0;
  for (const { text: reference, offset } of findReferences(text)) {
    result += (offset > end ? quote(text.slice(end, offset)) : '') + reference;
    end = offset + reference.length;
  }
  return result + (end < text.length || text === '' ? quote(text.slice(end)) : '');
}

/** Returns whether the string at `path` goes through `substituteParams`, in which `$name` and `$$` have a meaning. */
function isSetting([section, , key, field]: YamlPath): boolean {
  if (section === 'observe' || section === 'probes') return true;
  if (section !== 'timeline') return false;
  if (key === 'act') return field === 'argv' || field === 'as';
  return key === 'faults' || !stepKeys.includes(String(key));
}

function isExpression(path: YamlPath, text: string): boolean {
  const [section = '', , key = '', field] = path;
  if (isSetting(path)) return field === 'derived' || path.at(-1) === 'now' || PARAM_REFERENCE.test(text);
  if (section === 'answer') return key === 'when';
  return EXPRESSION_SECTIONS.includes(section) && !TEXT_KEYS.includes(key);
}

/** Keeps the dollar signs of a value literal. `next` is the character that follows the value. */
function escapeDollars(value: string, next: string): string {
  const escaped = (value + next).replaceAll(/\$(?=[\w{(?#@])/gu, () => '$$');
  return escaped.slice(0, escaped.length - next.length);
}

/** The `ledger` probe runs these two strings with a shell. */
function isLedgerScript([section, , kind, store, key, ...rest]: YamlPath): boolean {
  const isStore = section === 'probes' && kind === 'ledger' && store === 'store' && rest.length === 0;
  return isStore && (key === 'append' || key === 'read');
}
