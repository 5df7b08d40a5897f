import type { YamlEntry, YamlMapping, YamlNode, YamlNodeRef } from '../../scenario/yaml/yaml-node.ts';
import { YamlParseError } from '../../scenario/yaml/yaml-tree.ts';
import { getElementShape, getShapeFields, linkTypes } from '../shape.ts';
import type { FieldShapes, ValueShape } from '../shape.ts';

/**
 * Resolves YAML merge keys (`<<`) like Go's yaml.v2 library in strict mode, which differs from YAML 1.1. yaml.v2
 * decodes each merge into the existing value, in file order. So a node definition's scalars and lists replace the
 * merged ones, and its maps (`env`, `labels`) are combined key by key. In a Go map, a merged key cannot be set again
 * ("already set in map").
 * @throws YamlParseError if such a key is set again
 */
export function resolveMergeKeys(root: YamlNodeRef, shape: ValueShape): YamlNodeRef {
  return { ...root, node: decode(undefined, root.node, shape) };
}

/** The fields of all link types combined. Only the shapes of their values matter here. */
const allLinkFields: FieldShapes = Object.assign({}, ...Object.values(linkTypes)) as FieldShapes;

function decode(target: YamlNode | undefined, node: YamlNode, shape: ValueShape): YamlNode {
  switch (node.type) {
    case 'scalar':
      return node;
    case 'sequence': {
      const element = getElementShape(shape);
      const items = node.items.map((item) => decodeRef(undefined, item, element));
      return { ...node, items };
    }
    case 'mapping':
      return decodeMapping(target, node, shape);
    default:
      return node satisfies never;
  }
}

function decodeRef(target: YamlNode | undefined, ref: YamlNodeRef, shape: ValueShape): YamlNodeRef {
  return { ...ref, node: decode(target, ref.node, shape) };
}

function decodeMapping(target: YamlNode | undefined, node: YamlMapping, shape: ValueShape): YamlMapping {
  const fields = shape === 'link' ? allLinkFields : getShapeFields(shape);
  const element = getElementShape(shape);
  let entries = new Map(target?.type === 'mapping' ? target.entries : []);
  const merge = (after: number): void => {
    for (const { use } of (node.merges ?? []).filter((m) => m.after === after)) {
      // In a list of merges the first wins, so decode the last one first.
      const sources = use.node.type === 'sequence' ? use.node.items.toReversed() : [use];
      for (const source of sources) {
        const before: YamlMapping = { type: 'mapping', entries, inFlow: node.inFlow };
        const merged = decode(before, source.node, shape);
        if (merged.type === 'mapping') entries = markMerged(merged.entries, before.entries);
      }
    }
  };
  let index = 0;
  merge(index);
  for (const [name, entry] of node.entries) {
    const before = entries.get(name);
    if (fields !== undefined) {
      const field = Object.hasOwn(fields, name) ? (fields[name] ?? 'any') : 'any';
      entries.set(name, { ...entry, ...decodeRef(before?.node, entry, field) });
    } else if (before !== undefined) {
      throw new YamlParseError(
        entry.keyOffset,
        `'${name}' was already merged in with '<<' and cannot be set again in this map`,
        'containerlab also rejects this, with the error "already set in map"',
      );
    } else entries.set(name, { ...entry, ...decodeRef(undefined, entry, element) });
    index += 1;
    merge(index);
  }
  return { type: 'mapping', entries, inFlow: node.inFlow };
}

function markMerged(
  entries: ReadonlyMap<string, YamlEntry>,
  before: ReadonlyMap<string, YamlEntry>,
): Map<string, YamlEntry> {
  return new Map(
    [...entries].map(([name, entry]) => [name, before.get(name) === entry ? entry : { ...entry, merged: true }]),
  );
}
