import { ExpressionError } from '../expression/expression-error.ts';
import { convertParam, parseParamValue } from '../params.ts';
import { ProblemCollector } from '../problem-collector.ts';
import { suggestName } from '../../../base/text/suggest-name.ts';
import type { YamlEntry, YamlNode, YamlNodeRef } from '../yaml/yaml-node.ts';
import type { YamlDocument, YamlPath } from '../yaml/yaml.ts';
import { readLoop, type LoopItem } from './read-loop.ts';
import { ReferenceReplacer, type Reference, type ReferenceScope } from './references.ts';

/** The sections whose entries can have `each`. */
const LOOP_SECTIONS: readonly string[] = ['probes', 'measure', 'expect', 'timeline'];

/** The number of entries that all loops of a file may give together. */
const MAX_ENTRIES = 10_000;

/**
 * Replaces each entry that has `each` with one copy for each item.
 * @throws ChaosError 'invalid'
 */
export function expandEach(document: YamlDocument, paramNames: readonly string[]): YamlDocument {
  const { node } = document.root;
  if (node.type !== 'mapping') return document;
  const expander = new LoopExpander(document, paramNames);
  const entries = new Map(node.entries);
  for (const [section, entry] of node.entries) {
    if (LOOP_SECTIONS.includes(section)) entries.set(section, { ...entry, node: expander.expand(section, entry.node) });
  }
  expander.problems.throwIfAny();
  return expander.entryCount === 0 ? document : document.withRoot({ ...document.root, node: { ...node, entries } });
}

class LoopExpander {
  readonly problems: ProblemCollector;
  entryCount = 0;
  readonly #paramNames: readonly string[];
  readonly #replacer: ReferenceReplacer;

  constructor(document: YamlDocument, paramNames: readonly string[]) {
    this.problems = new ProblemCollector(document);
    this.#paramNames = paramNames;
    this.#replacer = new ReferenceReplacer(this.problems);
  }

  expand(section: string, node: YamlNode): YamlNode {
    if (node.type === 'scalar') return node;
    if (node.type === 'sequence') {
      const items = node.items.flatMap((item, index) => this.#copy([section, index], item).map(([, copy]) => copy));
      return { ...node, items };
    }
    const entries = new Map<string, YamlEntry>();
    for (const [key, entry] of node.entries) {
      for (const [name, copy] of this.#copy([section, key], entry)) {
        if (entries.has(name)) {
          this.problems.addAtKey([section, key], `duplicate name '${name}'`, {
            hint: "with 'each', the name must differ for every item, as in outage-${site}",
          });
        }
        entries.set(name, copy);
      }
    }
    return { ...node, entries };
  }

  /** Returns the copies of an entry with their keys. An entry without `each` is its own copy. */
  #copy<T extends YamlNodeRef>(path: YamlPath, entry: T): readonly (readonly [string, T])[] {
    const { problems } = this;
    const { node } = entry;
    const each = node.type === 'mapping' ? node.entries.get('each') : undefined;
    if (node.type !== 'mapping' || each === undefined) return [[String(path.at(-1)), entry]];
    const loop = readLoop(problems, [...path, 'each'], each.node, this.#paramNames);
    if (loop === undefined) return [];
    this.entryCount += loop.count;
    if (this.entryCount > MAX_ENTRIES) {
      problems.addAtKey([...path, 'each'], `'each' gives too many entries (${this.entryCount.toLocaleString('en')})`, {
        expected: `at most ${MAX_ENTRIES.toLocaleString('en')} from all loops of a file together`,
      });
      problems.throwIfAny();
    }
    const body = { ...entry, node: { ...node, entries: new Map([...node.entries].filter(([key]) => key !== 'each')) } };
    const problemCount = problems.count;
    const unused = new Set(loop.names);
    const copies: (readonly [string, T])[] = [];
    for (const item of loop.listItems()) {
      const scope = this.#createScope(item, unused);
      problems.forItem(item.label, () => {
        const copy = this.#replacer.replace(body, path, scope);
        copies.push([this.#replacer.replaceKey(path, scope), { ...copy, item: item.label }]);
      });
      if (problems.count > problemCount) return [];
    }
    for (const name of unused) {
      problems.addAtKey([...path, 'each', name], `the entry does not use the variable '${name}'`, {
        hint: `write \${${name}} where its value belongs`,
      });
    }
    return copies;
  }

  #createScope({ values }: LoopItem, unused: Set<string>): ReferenceScope {
    const resolve = (reference: Reference): string | YamlNode | undefined => {
      const { name, offset, text, unit } = reference;
      const item = values.get(name);
      if (item === undefined) {
        if (this.#paramNames.includes(name)) return undefined;
        const near = suggestName(name, [...values.keys(), ...this.#paramNames]);
        throw new ExpressionError(offset, `unknown variable '${text}'`, {
          near: near && `\${${near}}`,
          expected: `a parameter or one of ${[...values.keys()].join(', ')}`,
          hint: `for a shell variable, write $${text}`,
        });
      }
      unused.delete(name);
      const value = selectField(item, reference);
      if (unit === undefined) return value;
      return convertParam(value.type === 'scalar' ? parseParamValue(value.text) : '', unit, offset);
    };
    return { has: (name) => values.has(name), resolve, hasKeys: true };
  }
}

/** @throws ExpressionError */
function selectField(item: YamlNode, { name, field, offset }: Reference): YamlNode {
  if (field === undefined) return item;
  const entries = item.type === 'mapping' ? item.entries : new Map<string, YamlEntry>();
  const value = entries.get(field)?.node;
  if (value !== undefined) return value;
  const fields = [...entries.keys()];
  throw new ExpressionError(offset, `this item of '${name}' has no field '${field}'`, {
    near: suggestName(field, fields),
    ...(fields.length > 0
      ? { expected: `one of ${fields.join(', ')}` }
      : { hint: `to append text to the item, write \${${name}}.${field}` }),
  });
}
