import { ChaosError, type SourcePosition } from '../../../errors/chaos-error.ts';
import type { YamlMapping, YamlNode, YamlNodeRef, YamlScalar } from '../../../scenario/yaml-node.ts';
import { readYaml } from '../../../scenario/yaml.ts';
import { parseGoInteger, parseGoNumber } from '../../clab/go-scalars.ts';
import { TextLines, type MappedText } from '../../clab/mapped-text.ts';
import { relaxYaml } from '../../clab/relax-yaml.ts';
import { interpolate } from './interpolate.ts';
import type { FileScope, ProjectSources } from './sources.ts';
import type { Value, ValueData } from './value.ts';

/** The documents of a YAML file, before interpolation. */
export interface ParsedFile {
  readonly path: string;
  readonly documents: readonly YamlNodeRef[];
  /** The text to which the offsets in `documents` refer. */
  readonly text: string;
  readonly positionAt: (offset: number) => SourcePosition;
}

/** Reads the YAML file that is named at `position`. */
export function parseFile(path: string, position: SourcePosition, sources: ProjectSources): ParsedFile {
  const source = (sources.read(path, position) ?? sources.fail()).replace(/^\uFEFF/u, '');
  sources.countValues(200 + source.length / 20, position);
  const file = sources.formatPath(path);
  const lines = new TextLines(source, file);
  const parse = ({ text, originalOffset }: MappedText): ParsedFile => {
    const { node } = readYaml(text, file, { isStream: true, maxExpansion: 3_000_000, merge: (root) => root }).root;
    const documents = node.type === 'sequence' ? node.items : [];
    return { path, documents, text, positionAt: (offset) => lines.positionAt(originalOffset(offset)) };
  };
  try {
    return parse({ text: source, originalOffset: (offset) => offset });
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    try {
      return parse(relaxYaml(source));
    } catch {
      return sources.fail(...error.problems);
    }
  }
}

/** Converts a document as Go's YAML library reads it, and replaces the variables in its strings. */
export function evaluateDocument(document: YamlNodeRef, file: ParsedFile, { sources, variables }: FileScope): Value {
  const cache = new Map<YamlNode, Pick<Value, 'data' | 'problem' | 'merge'>>();
  const evaluate = ({ node, offset, tag }: YamlNodeRef, keyPosition?: SourcePosition): Value => {
    const position = file.positionAt(offset);
    if (tag === '!reset') return { data: null, position, tag };
    const content = cache.get(node) ?? evaluateNode(node, tag, position);
    cache.set(node, content);
    return { ...content, position, keyPosition, tag: tag === '!override' ? tag : undefined };
  };
  const evaluateNode = (node: YamlNode, tag: string | undefined, position: SourcePosition): Value => {
    if (node.type === 'sequence') {
      return { data: node.items.filter((item) => item.tag !== '!reset').map((item) => evaluate(item)), position };
    }
    if (node.type === 'mapping') {
      const entries = [...resolveMerges(node, file, sources)];
      return { data: new Map(entries.map(([key, entry]) => [key, evaluate(entry, entry.keyPosition)])), position };
    }
    const isTyped = tag === undefined ? node.plain : /^!!(?:int|float|bool|null)$/u.test(tag);
    const typed = isTyped ? resolveScalar(node) : node.text;
    if (typeof typed !== 'string') return { data: typed, position };
    const locate = (reference: string): SourcePosition =>
      file.positionAt(node.start + Math.max(0, file.text.slice(node.start, node.end).indexOf(reference)));
    const data = interpolate(typed, (name) => variables.get(name), sources, locate);
    // The empty message marks a problem that has been reported.
    return data === undefined ? { data: null, position, problem: { position, message: '' } } : { data, position };
  };
  return evaluate(document);
}

type KeyedRef = YamlNodeRef & { readonly keyPosition: SourcePosition };

function resolveMerges(map: YamlMapping, file: ParsedFile, sources: ProjectSources): Map<string, KeyedRef> {
  const entries = new Map<string, KeyedRef>();
  for (const [key, entry] of map.entries) {
    const position = file.positionAt(entry.keyOffset);
    entries.set(key, { ...entry, keyPosition: position });
    const isNumberOrBoolean = parseGoNumber(key) !== undefined || /^(?:true|false|null)$/u.test(key);
    if (isNumberOrBoolean && file.text.startsWith(key, entry.keyOffset)) {
      sources.report({ position, message: `the key ${key} is not a string`, hint: `write "${key}"` });
    }
  }
  for (const [index, { use }] of (map.merges ?? []).entries()) {
    const hint = 'merge several maps with <<: [*first, *second]';
    if (index > 0) sources.report({ position: file.positionAt(use.offset), message: "duplicate key '<<'", hint });
    for (const { node } of use.node.type === 'sequence' ? use.node.items : [use]) {
      for (const [key, merged] of node.type === 'mapping' ? resolveMerges(node, file, sources) : []) {
        // Compose removes a `!reset` entry before it resolves `<<`, so the merged value takes its place.
        const isReset = entries.get(key)?.tag === '!reset' && merged.tag !== '!reset';
        if (isReset || !entries.has(key)) entries.set(key, isReset ? { ...merged, tag: '!override' } : merged);
      }
    }
  }
  return entries;
}

function resolveScalar({ text, value }: YamlScalar): ValueData {
  if (value === null || typeof value === 'boolean') return value;
  if (!/^[-+.\d]/u.test(text)) return text;
  return parseGoInteger(text) ?? parseGoNumber(text) ?? text;
}
