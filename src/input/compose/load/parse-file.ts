import { attempt } from '../../../base/errors/catch-error.ts';
import { TextLines } from '../../../base/errors/text-lines.ts';
import { ChaosError, type SourcePosition } from '../../../base/errors/chaos-error.ts';
import type { YamlMapping, YamlNode, YamlNodeRef, YamlScalar } from '../../scenario/yaml/yaml-node.ts';
import { readYaml } from '../../scenario/yaml/yaml.ts';
import { parseGoInteger, parseGoNumber } from '../../clab/text/go-scalars.ts';
import type { MappedText } from '../../clab/text/mapped-text.ts';
import { relaxYaml } from '../../clab/text/relax-yaml.ts';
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
  sources.countValues(1000 + source.length / 20, position);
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
    return attempt(() => parse(relaxYaml(source))) ?? sources.fail(...error.problems);
  }
}

/** Converts a document as Go's YAML library reads it, and replaces the variables in its strings. */
export function evaluateDocument(document: YamlNodeRef, file: ParsedFile, { sources, variables }: FileScope): Value {
  const cache = new Map<YamlNode, Pick<Value, 'data' | 'problem' | 'merge'>>();
  const evaluate = ({ node, offset, tag }: YamlNodeRef, keyPosition?: SourcePosition): Value => {
    const position = file.positionAt(offset);
    if (tag === '!reset') return { data: null, position, tag };
    const content = cache.getOrInsertComputed(node, () => evaluateNode(node, tag, position));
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
    // Go's library adds no line break to a block scalar on a last line that has none.
    const isUnterminated = node.end >= file.text.length && file.text.slice(file.text.lastIndexOf('\n')).trim() !== '';
    const text = isUnterminated ? node.text.replace(/\n$/u, '') : node.text;
    const typed = isTyped ? resolveScalar(node) : tag === '!!binary' ? Buffer.from(text, 'base64').toString() : text;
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
    const isNumberOrBoolean = parseGoNumber(key) !== undefined || /^(?:true|false|null|True|False|~)$/u.test(key);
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
  if (text === '-0') return -0;
  return parseGoInteger(text) ?? parseGoNumber(text) ?? formatTimestamp(text) ?? text;
}

const TIMESTAMP =
  /^(\d{4}-\d\d?-\d\d?)(?:(?:[Tt](?=.*(?:Z|[-+]\d\d:\d\d)$)| (?=[\d:.]+$))(\d\d?:\d\d?:\d\d?)(\.\d+)?(?:Z|([-+]\d\d):(\d\d))?)?$/u;

/** An unquoted date reaches the container in Go's format, such as `2024-01-02 00:00:00 +0000 UTC`. */
function formatTimestamp(text: string): string | undefined {
  const [, date, time = '0:0:0', fraction = '', hours = '+00', minutes = '00'] = TIMESTAMP.exec(text) ?? [];
  const padded = `${date ?? ''}T${time}`.replaceAll(/(?<!\d)\d(?!\d)/gu, '0$&');
  const parsed = new Date(`${padded}Z`);
  if (Number.isNaN(parsed.getTime()) || !parsed.toISOString().startsWith(padded)) return undefined;
  const zone = hours + minutes;
  return `${padded.replace('T', ' ')}${fraction.replace(/\.?0*$/u, '')} ${zone} ${zone === '+0000' ? 'UTC' : zone}`;
}
