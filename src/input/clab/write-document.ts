import { parseGoBoolean, parseGoNumber } from './text/go-scalars.ts';
import { NumberLiteral } from './document.ts';
import type { DocumentValue, LabDocument } from './document.ts';

/**
 * Serializes a document to YAML, so that containerlab reads back exactly the same values. The output has no anchors.
 * `$` and `{{` are escaped to prevent variable substitution and template expansion.
 */
export function serializeLabDocument(document: LabDocument): string {
  return formatMap(document, '')
    .map((line) => `${line}\n`)
    .join('');
}

type DocumentMap = Readonly<Record<string, DocumentValue>>;

function isMap(value: DocumentValue): value is DocumentMap {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof NumberLiteral);
}

function isList(value: DocumentValue): value is readonly DocumentValue[] {
  return Array.isArray(value);
}

function formatMap(map: DocumentMap, indent: string): string[] {
  return Object.entries(map).flatMap(([key, value]) => {
    const name = `${indent}${formatScalar(key)}:`;
    if (isMap(value) && Object.keys(value).length > 0) {
      return [name, ...formatMap(value, `${indent}  `)];
    }
    if (isList(value) && value.length > 0) return [name, ...formatList(value, `${indent}  `)];
    const block = typeof value === 'string' ? formatLiteralBlock(value, `${indent}  `) : undefined;
    if (block !== undefined) return [`${name} ${block.head}`, ...block.lines];
    return [`${name} ${formatInline(value)}`];
  });
}

function formatList(list: readonly DocumentValue[], indent: string): string[] {
  return list.flatMap((item) => {
    const inner = isMap(item) ? formatMap(item, `${indent}  `) : isList(item) ? formatList(item, `${indent}  `) : [];
    const [first, ...rest] = inner;
    if (first !== undefined) return [`${indent}- ${first.slice(indent.length + 2)}`, ...rest];
    return [`${indent}- ${formatInline(item)}`];
  });
}

function formatInline(value: DocumentValue): string {
  if (typeof value === 'string') return formatScalar(value);
  if (value instanceof NumberLiteral) return value.text;
  if (isMap(value)) return '{}';
  if (isList(value)) return '[]';
  return String(value);
}

/** Matches strings that need no quotes in any YAML parser. */
const PLAIN_SCALAR_PATTERN = /^[A-Za-z/_][\w./+@%-]*(?::[\w./+@%-]+)*(?: [\w./+@%=-]+(?::[\w./+@%-]+)*)*$/;

function formatScalar(text: string): string {
  const isPlain =
    PLAIN_SCALAR_PATTERN.test(text) &&
    text.length < 100 &&
    parseGoBoolean(text) === undefined &&
    parseGoNumber(text) === undefined &&
    !/^(?:null|Null|NULL)$/.test(text);
  return isPlain ? text : escapeExpansion(quote(text));
}

/** Double-quotes a string, and escapes characters that a YAML parser would reject, fold or strip. */
function quote(text: string): string {
  const unsafe = /[\u007f-\u009f\u00ad\u2028\u2029\ufeff\ufffe\uffff]/g;
  const escape = (c: string): string => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text).replace(unsafe, escape);
}

/** Escapes `$` and `{{`, so that containerlab does not treat them as a variable or a Go template action. */
function escapeExpansion(text: string): string {
  return text.replaceAll('$', '$$$$').replaceAll('{{', '{{"{{"}}');
}

/** Formats a multi-line string as a literal block. Returns undefined if a block would change the string. */
function formatLiteralBlock(
  text: string,
  indent: string,
): { readonly head: string; readonly lines: readonly string[] } | undefined {
  const line = '[\\x21-\\x7e\\u00a1-\\u00ac\\u00ae-\\u1fff\\u2030-\\ud7ff]';
  const block = new RegExp(
    `^${line}(?:(?:${line}|[ \\t])*${line})?(?:\\n(?:[ \\t]*${line}(?:(?:${line}|[ \\t])*${line})?)?)*$`,
    'u',
  );
  const endsWithNewline = text.endsWith('\n');
  const body = endsWithNewline ? text.slice(0, -1) : text;
  if (!body.includes('\n') || body.endsWith('\n') || !block.test(body)) return undefined;
  const lines = body.split('\n').map((l) => (l === '' ? '' : `${indent}${escapeExpansion(l)}`));
  return { head: endsWithNewline ? '|' : '|-', lines };
}
