import { YAMLException } from 'js-yaml';
import { TextLines } from '../../../base/errors/text-lines.ts';
import { ChaosError, type SourcePosition } from '../../../base/errors/chaos-error.ts';
import { formatSize } from '../quantity-format.ts';
import { parseYamlTree, YamlParseError } from './yaml-tree.ts';
import type { YamlEntry, YamlNode, YamlNodeRef, YamlScalar } from './yaml-node.ts';
import { explainKey, explainSyntaxError, explainValue } from './yaml-hints.ts';

/** The keys and indexes from the root, such as `['timeline', 0, 'impair']`. */
export type YamlPath = readonly PropertyKey[];

export interface YamlOptions {
  /** Defaults to 16 MiB. */
  readonly maxBytes?: number;
  /** The maximum number of nodes that aliases and merges may add. Defaults to 500,000. */
  readonly maxExpansion?: number;
  /** Also reads `yes`, `no`, `on` and `off` as booleans, like containerlab's YAML library. Defaults to false. */
  readonly yaml11Booleans?: boolean;
  /** Resolves `<<` (`YamlMapping.merges`) with rules other than those of YAML 1.1. It may throw `YamlParseError`. */
  readonly merge?: (root: YamlNodeRef) => YamlNodeRef;
  /** Reads any number of documents as a list, and leaves tags to the caller. Defaults to false. */
  readonly isStream?: boolean;
}

/**
 * Parses one YAML 1.2 document.
 * @throws ChaosError 'invalid' with a position
 */
export function readYaml(text: string, file: string, options: YamlOptions = {}): YamlDocument {
  const { maxBytes = 16 * 2 ** 20, maxExpansion = 500_000, yaml11Booleans = false, merge, isStream = false } = options;
  const source = text.startsWith('\uFEFF') ? text.slice(1) : text;
  const lines = new TextLines(source, file);
  if (source.length > maxBytes) {
    throw yamlError(lines.positionAt(0), `the file is larger than ${formatSize(maxBytes)}`);
  }
  try {
    const keepMerges = merge !== undefined;
    const root = parseYamlTree(source, { maxExpansion, yaml11Booleans, keepMerges, isStream });
    return new YamlDocument(lines, merge === undefined ? root : merge(root));
  } catch (error) {
    if (error instanceof YamlParseError) throw yamlError(lines.positionAt(error.offset), error.message, error.hint);
    if (!(error instanceof YAMLException)) throw error;
    const { offset, message, hint } = explainSyntaxError(source, error.mark?.position ?? 0, error.reason);
    throw yamlError(lines.positionAt(offset), message, hint);
  }
}

function yamlError(position: SourcePosition, message: string, hint?: string): ChaosError {
  const problem = { position, message, ...(hint === undefined ? {} : { hint }) };
  return new ChaosError('invalid', `cannot parse ${position.file} as YAML`, {
    problems: [problem],
  });
}

/** A YAML file as plain data with source positions, which are tracked through anchors, aliases and merges. */
export class YamlDocument {
  readonly file: string;
  readonly text: string;
  /** Maps are plain objects, and lists are arrays. Aliased values are shared. */
  readonly value: unknown;
  /** The same data as a tree, which also records quoting. */
  readonly root: YamlNodeRef;
  readonly #lines: TextLines;

  constructor(lines: TextLines, root: YamlNodeRef) {
    this.#lines = lines;
    this.file = lines.file;
    this.text = lines.text;
    this.root = root;
    this.value = toValue(root.node, new Map());
  }

  /**
   * Returns the position of the key or value at `path`. For an alias, this is where the alias is used. Values inside an
   * alias are located at its anchor. For a missing path, returns the position of its nearest parent. If a single value
   * stands for a list (`from: a` for `from: [a]`), every index has the position of that value.
   */
  positionOf(path: YamlPath, part: 'key' | 'value' = 'value'): SourcePosition {
    const { ref, entry, found } = this.#find(path);
    const atKey = entry !== undefined && (part === 'key' || !found);
    return this.#lines.positionAt(atKey ? entry.keyOffset : ref.offset);
  }

  /** Returns whether `path` exists, even with an empty value. */
  has(path: YamlPath): boolean {
    return this.#find(path).found;
  }

  /** Returns the source position of character `index` of the decoded scalar at `path`. */
  positionInside(path: YamlPath, index: number): SourcePosition {
    let node = this.#findScalar(path);
    if (node === undefined) return this.positionOf(path);
    let writtenIndex = index;
    for (; node.origin !== undefined; node = node.origin.node) writtenIndex = node.origin.toWrittenIndex(writtenIndex);
    const { start, end, text } = node;
    return this.#lines.positionAt(start + toSourceIndex(this.text.slice(start, end), text, writtenIndex));
  }

  /** Returns the text of the scalar at `path` before a `${name}` in it was replaced, or undefined if none was. */
  originalTextOf(path: YamlPath): string | undefined {
    return this.#findScalar(path)?.origin?.node.text;
  }

  /** Names the item of `each` for which the entry that contains `path` was made. */
  itemOf(path: YamlPath): string | undefined {
    return this.#find(path.slice(0, 2)).ref.item;
  }

  /** Returns a document with other content, whose nodes have their positions in this file. */
  withRoot(root: YamlNodeRef): YamlDocument {
    return new YamlDocument(this.#lines, root);
  }

  /**
   * Returns the decoded text of the scalar at `path`, before conversion to a number or a boolean. Returns undefined if
   * it is not a scalar.
   */
  textOf(path: YamlPath): string | undefined {
    return this.#findScalar(path)?.text;
  }

  /** Returns whether the value at `path` is an unquoted scalar. */
  isPlain(path: YamlPath): boolean {
    return this.#findScalar(path)?.plain ?? false;
  }

  /** Returns a hint if YAML may have read the text at `path` differently than its author intended. */
  hintFor(path: YamlPath, part: 'key' | 'value' = 'value'): string | undefined {
    const { ref, entry, found } = this.#find(path);
    if (!found) return undefined;
    if (part === 'value') return explainValue(this.text, ref.node);
    return entry && explainKey(this.text, String(path.at(-1)), entry.keyOffset);
  }

  #findScalar(path: YamlPath): YamlScalar | undefined {
    const { ref, found } = this.#find(path);
    return found && ref.node.type === 'scalar' ? ref.node : undefined;
  }

  /** Follows the path as far as it exists. `entry` is the map entry whose value is `ref`. */
  #find(path: YamlPath): { ref: YamlNodeRef; entry: YamlEntry | undefined; found: boolean } {
    let ref = this.root;
    let entry: YamlEntry | undefined;
    for (const segment of path) {
      const { node } = ref;
      if (node.type !== 'sequence' && typeof segment === 'number') continue;
      if (node.type === 'mapping') {
        const next = node.entries.get(String(segment));
        if (next === undefined) return { ref, entry, found: false };
        ref = entry = next;
      } else if (node.type === 'sequence') {
        const next = node.items[Number(segment)];
        if (next === undefined) return { ref, entry, found: false };
        ref = next;
        entry = undefined;
      } else return { ref, entry, found: false };
    }
    return { ref, entry, found: true };
  }
}

function toValue(node: YamlNode, cache: Map<YamlNode, unknown>): unknown {
  if (node.type === 'scalar') return node.value;
  if (cache.has(node)) return cache.get(node);
  const value =
    node.type === 'sequence'
      ? node.items.map((item) => toValue(item.node, cache))
      : Object.fromEntries([...node.entries].map(([key, entry]) => [key, toValue(entry.node, cache)]));
  cache.set(node, value);
  return value;
}

/** Maps an index in the decoded text to an index in the source, skipping escapes, doubled quotes and folded lines. */
function toSourceIndex(source: string, decoded: string, index: number): number {
  let i = 0;
  for (let j = 0; j < index && i < source.length;) {
    const folded = (decoded[j] === ' ' || decoded[j] === '\n') && /[\r\n]/.test(source[i] ?? '');
    if (folded) {
      while (/\s/.test(source[i] ?? '')) i += 1;
      j += 1;
    } else if (source[i] === decoded[j]) {
      i += 1;
      j += 1;
    } else i += 1;
  }
  while (i < source.length && source[i] !== decoded[index] && decoded[index] !== undefined) i += 1;
  return i;
}
