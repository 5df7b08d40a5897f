import { NodeDefinition } from './node-definition.ts';
import type { LocatedString } from './node-definition.ts';
import { parseGoBoolean, parseGoNumber } from './go-scalars.ts';
import type { LabFile } from './lab-file.ts';

/**
 * A node with its inherited settings. `levels` are its definitions, most specific first: node, group, kind, defaults
 * (containerlab 0.79, types/topology.go). Kind and group lookups are case-sensitive.
 */
export class InheritedNode {
  readonly name: string;
  readonly kind: LocatedString | undefined;
  /** Only a label if no group with this name is defined. */
  readonly group: LocatedString | undefined;
  readonly levels: readonly NodeDefinition[];
  /** Whether the node has no keys (`r1:`). Such a node inherits less than other nodes. */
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

  /** Returns the scalar of the most specific level. */
  text(key: string): LocatedString | undefined {
    return this.#findFirst(key, () => true);
  }

  /** Returns a number. As in Go, 0 counts as unset. */
  number(key: string): number | undefined {
    const found = this.#findFirst(key, ({ text }) => parseGoNumber(text) !== 0);
    return found && parseGoNumber(found.text);
  }

  /** Returns a boolean. A node without keys inherits booleans only from `defaults`. */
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

  /** Concatenates the lists of all levels, most general first, and removes later duplicates. */
  list(key: string): readonly LocatedString[] {
    const entries = new Map<string, LocatedString>();
    for (const written of this.levels.toReversed().flatMap((level) => level.list(key))) {
      if (!entries.has(written.text)) entries.set(written.text, written);
    }
    return [...entries.values()];
  }

  /** Merges the maps of all levels in the order defaults, kind, group, node. The most specific value wins. */
  map(key: string): ReadonlyMap<string, LocatedString> {
    const merged = new Map<string, LocatedString>();
    for (const level of this.levels.toReversed()) {
      for (const [name, value] of level.map(key)) merged.set(name, value);
    }
    return merged;
  }

  /** Returns the most specific level that has the key, regardless of the value's type. */
  findDefinition(key: string): NodeDefinition | undefined {
    return this.levels.find((level) => level.keys().includes(key));
  }

  keys(): readonly string[] {
    return [...new Set(this.levels.flatMap((level) => level.keys()))];
  }
}
