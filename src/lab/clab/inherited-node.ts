import { NodeDefinition } from './node-definition.ts';
import type { LocatedString } from './node-definition.ts';
import { parseGoBoolean, parseGoNumber } from './go-scalars.ts';
import type { LabFile } from './lab-file.ts';

/**
 * A node with what it inherits. `levels` are its definitions, most specific first: node, group, kind, defaults
 * (containerlab 0.79, types/topology.go). Kinds and groups are looked up as they are written, capitals and all.
 */
export class InheritedNode {
  readonly name: string;
  readonly kind: LocatedString | undefined;
  /** a mere label where no group is defined by that name */
  readonly group: LocatedString | undefined;
  readonly levels: readonly NodeDefinition[];
  /** `r1:` with nothing below it, which inherits less than one with something */
  readonly #isEmpty: boolean;

  constructor(file: LabFile, name: string) {
    this.name = name;
    const definitionAt = (...path: string[]): NodeDefinition =>
      new NodeDefinition(file, ['topology', ...path]);
    const node = definitionAt('nodes', name);
    this.#isEmpty = file.valueAt(node.path) === null;
    const defaults = definitionAt('defaults');
    const kindOfGroup = (group: LocatedString | undefined): LocatedString | undefined =>
      group && definitionAt('groups', group.text).text('kind');
    this.kind =
      node.text('kind') ??
      kindOfGroup(node.text('group')) ??
      kindOfGroup(defaults.text('group')) ??
      defaults.text('kind');
    const kind = this.kind && definitionAt('kinds', this.kind.text);
    const groupOfKind = this.#isEmpty ? undefined : kind?.text('group');
    this.group = node.text('group') ?? groupOfKind ?? defaults.text('group');
    const levels = [node, this.group && definitionAt('groups', this.group.text), kind, defaults];
    this.levels = levels.filter((level) => level !== undefined);
  }

  /** Scalars: the most specific wins. */
  text(key: string): LocatedString | undefined {
    return this.#findFirst(key, () => true);
  }

  /** Numbers: to Go 0 is one that nobody has set. */
  number(key: string): number | undefined {
    const found = this.#findFirst(key, ({ text }) => parseGoNumber(text) !== 0);
    return found && parseGoNumber(found.text);
  }

  /** true and false: a node without any key has those of `defaults` alone. */
  flag(key: string): boolean | undefined {
    const found = this.#isEmpty ? this.levels.at(-1)?.text(key) : this.text(key);
    return found && parseGoBoolean(found.text);
  }

  #findFirst(key: string, isSet: (written: LocatedString) => boolean): LocatedString | undefined {
    for (const level of this.levels) {
      const found = level.text(key);
      if (found !== undefined && isSet(found)) return found;
    }
    return undefined;
  }

  /** Lists: put together, the general ones first; of equal entries the first is kept. */
  list(key: string): readonly LocatedString[] {
    const entries = new Map<string, LocatedString>();
    for (const written of this.levels.toReversed().flatMap((level) => level.list(key))) {
      if (!entries.has(written.text)) entries.set(written.text, written);
    }
    return [...entries.values()];
  }

  /** Maps: key by key, the most specific wins; in the order defaults, kind, group, node. */
  map(key: string): ReadonlyMap<string, LocatedString> {
    const merged = new Map<string, LocatedString>();
    for (const level of this.levels.toReversed()) {
      for (const [name, value] of level.map(key)) merged.set(name, value);
    }
    return merged;
  }

  /** The most specific level that has the key, whatever its shape. */
  findDefinition(key: string): NodeDefinition | undefined {
    return this.levels.find((level) => level.keys().includes(key));
  }

  keys(): readonly string[] {
    return [...new Set(this.levels.flatMap((level) => level.keys()))];
  }
}
