import { unique } from '../../../base/collections/lists.ts';
import type { YamlPath } from '../../scenario/yaml/yaml.ts';
import { NodeDefinition } from './node-definition.ts';
import type { LocatedString } from './node-definition.ts';
import { parseGoBoolean, parseGoNumber } from '../text/go-scalars.ts';
import type { LabFile } from '../lab-file.ts';

/**
 * A node with its inherited settings. The settings come from up to four levels, most specific first: node, group, kind,
 * defaults (containerlab 0.81, types/topology.go). Group lookups are case-sensitive.
 */
export class InheritedNode {
  readonly name: string;
  readonly kind: LocatedString | undefined;
  /** The node's group. If the lab file defines no such group, the name is only a label and nothing is inherited. */
  readonly group: LocatedString | undefined;
  readonly levels: readonly NodeDefinition[];
  readonly #file: LabFile;
  /** Whether the node has no keys (`r1:`). Such a node inherits less than other nodes. */
  readonly #isEmpty: boolean;

  constructor(file: LabFile, name: string) {
    this.#file = file;
    this.name = name;
    const definitionAt = (...path: string[]): NodeDefinition => new NodeDefinition(file, ['topology', ...path]);
    const node = definitionAt('nodes', name);
    this.#isEmpty = file.valueAt(node.path) === null;
    const defaults = definitionAt('defaults');
    const kindOfGroup = (group: LocatedString | undefined): LocatedString | undefined =>
      group && definitionAt('groups', group.text).getString('kind');
    this.kind =
      node.getString('kind') ??
      kindOfGroup(node.getString('group')) ??
      kindOfGroup(defaults.getString('group')) ??
      defaults.getString('kind');
    const kind = this.kind && definitionAt('kinds', findKindKey(file, this.kind.text));
    const groupOfKind = this.#isEmpty ? undefined : kind?.getString('group');
    this.group = node.getString('group') ?? groupOfKind ?? defaults.getString('group');
    const levels = [node, this.group && definitionAt('groups', this.group.text), kind, defaults];
    this.levels = levels.filter((level) => level !== undefined);
  }

  /** Returns the value of `key` from the most specific level that sets it. */
  getString(key: string): LocatedString | undefined {
    return this.#findFirst(key, () => true);
  }

  /** Returns a number. As in Go, 0 counts as unset. */
  getNumber(key: string): number | undefined {
    const found = this.#findFirst(key, ({ text }) => parseGoNumber(text) !== 0);
    return found && parseGoNumber(found.text);
  }

  /** Returns a boolean. A node without keys inherits booleans only from `defaults`. */
  getBoolean(key: string): boolean | undefined {
    const found = this.#isEmpty ? this.levels.at(-1)?.getString(key) : this.getString(key);
    return found && parseGoBoolean(found.text);
  }

  #findFirst(key: string, isSet: (entry: LocatedString) => boolean): LocatedString | undefined {
    for (const level of this.levels) {
      const found = level.getString(key);
      if (found !== undefined && isSet(found)) return found;
    }
    return undefined;
  }

  /** Concatenates the lists of all levels, most general first, and removes later duplicates. */
  getList(key: string): readonly LocatedString[] {
    const entries = new Map<string, LocatedString>();
    for (const entry of this.levels.toReversed().flatMap((level) => level.getList(key))) {
      if (!entries.has(entry.text)) entries.set(entry.text, entry);
    }
    return [...entries.values()];
  }

  /** Merges the maps of all levels in the order defaults, kind, group, node. The most specific value wins. */
  getMap(key: string): ReadonlyMap<string, LocatedString> {
    return new Map(this.levels.toReversed().flatMap((level) => [...level.getMap(key)]));
  }

  /** Returns the YAML paths of the entries in `stages.<stage>.<key>`, in the order defaults, kind, group, node. */
  listStageEntries(stage: string, key: string): readonly YamlPath[] {
    return this.levels.toReversed().flatMap(({ path }) => this.#file.itemPathsAt([...path, 'stages', stage, key]));
  }

  /** Returns the most specific level that has the key, regardless of the value's type. */
  findDefinition(key: string): NodeDefinition | undefined {
    return this.levels.find((level) => level.keys().includes(key));
  }

  keys(): readonly string[] {
    return unique(this.levels.flatMap((level) => level.keys()));
  }
}

/** The names under `kinds` match in any case, but an exact match comes first. */
function findKindKey(file: LabFile, kind: string): string {
  const keys = file.keysAt(['topology', 'kinds']);
  return keys.includes(kind) ? kind : (keys.toSorted().find((key) => key.toLowerCase() === kind.toLowerCase()) ?? kind);
}
