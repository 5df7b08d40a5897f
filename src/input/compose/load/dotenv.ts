import { TextLines } from '../../../base/errors/text-lines.ts';
import type { SourcePosition } from '../../../base/errors/chaos-error.ts';
import { interpolate, type VariableLookup } from './interpolate.ts';
import type { ProjectSources } from './sources.ts';
import { get, getText, type Value } from './value.ts';

interface Assignment {
  readonly name: string;
  /** Undefined for a name alone, which takes its value from the environment. */
  readonly text: string | undefined;
  readonly isLiteral: boolean;
  readonly position: SourcePosition;
}

const BLANKS_AND_COMMENTS = /(?:[\s\u0085]+|#[^\n]*)*/uy;
const NAME = /(?:export[^\S\n]+)?((?:[\p{L}\p{N}_.[\]-]|[^\S\n])*)(?:([=:])[^\S\n]*|\n|$)/uy;
const QUOTED = /"((?:[^"\\]+(?=["\\])|\\.)*)"|'((?:[^'\\]+(?=['\\])|\\.)*)'/suy;
const ESCAPES = { a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v', $: '$$', '"': '"', '\\': '\\' };

/** Many services often share an env file, so each file is parsed once per project. */
const parsedFiles = new WeakMap<ProjectSources, Map<string, readonly Assignment[]>>();

/**
 * Reads env files in order. A reference is resolved with `lookUp`, or else with the earlier assignments.
 * @param files maps with an absolute `path`, and optionally `required` and `format`
 */
export function readEnvFiles(
  files: readonly Value[],
  lookUp: VariableLookup,
  sources: ProjectSources,
): Map<string, Value & { readonly data: string }> {
  const variables = new Map<string, Value & { readonly data: string }>();
  const cache = parsedFiles.getOrInsertComputed(sources, () => new Map());
  for (const file of files.filter(({ problem }) => problem === undefined)) {
    const [path, format] = [getText(file, 'path'), getText(file, 'format')];
    const source = sources.read(path, file.position, get(file, 'required')?.data !== false)?.replace(/^\uFEFF/u, '');
    if (source === undefined) continue;
    const parse = format === 'raw' ? parseRaw : parseDotenv;
    const assignments = cache.getOrInsertComputed(format + path, () =>
      parse(source, sources.formatPath(path), sources),
    );
    sources.countValues(assignments.length, file.position);
    const lookUpAll: VariableLookup = (name) => lookUp(name) ?? variables.get(name)?.data;
    for (const { name, text, isLiteral, position } of assignments) {
      const data =
        text === undefined ? lookUp(name) : isLiteral ? text : interpolate(text, lookUpAll, sources, () => position);
      if (data?.includes('\0') === true)
        sources.report({ position, message: 'a value cannot contain a NUL character' });
      if (data !== undefined) variables.set(name, { data, position });
    }
  }
  return variables;
}

/** Parses Compose's dotenv syntax up to the first invalid statement. Messages omit values, which may be secret. */
function parseDotenv(source: string, file: string, sources: ProjectSources): readonly Assignment[] {
  const lines = new TextLines(source, file);
  const assignments: Assignment[] = [];
  let offset = 0;
  const take = (pattern: RegExp): RegExpExecArray | null => {
    pattern.lastIndex = offset;
    const match = pattern.exec(source);
    offset += match?.[0].length ?? 0;
    return match;
  };
  for (take(BLANKS_AND_COMMENTS); offset < source.length; take(BLANKS_AND_COMMENTS)) {
    const position = lines.positionAt(offset);
    const [statement, written, separator] = take(NAME) ?? [];
    const name = written?.trimEnd();
    if (separator === undefined && statement?.endsWith('\n') === false) {
      sources.warn({ position, message: 'Compose ignores a last line that has no value and no line break' });
    } else if (name === undefined || name.includes(' ')) {
      sources.report({ position, message: 'this line is not a variable assignment', expected: 'NAME=value' });
      break;
    } else if (separator === undefined) assignments.push({ name, text: undefined, isLiteral: true, position });
    else if (/["']/u.test(source.charAt(offset))) {
      const [, double, single] = take(QUOTED) ?? [];
      const text = double?.replaceAll(/\\(?:[abfnrtv$"\\]|0\d{0,3})/gu, unescape) ?? single?.replaceAll("\\'", "'");
      if (text === undefined) {
        sources.report({ position: lines.positionAt(offset), message: 'this quote is never closed' });
        break;
      }
      assignments.push({ name, text, isLiteral: double === undefined, position });
    } else {
      const [text = ''] = take(/[^\n]*/uy)?.[0].split(' #') ?? [];
      assignments.push({ name, text: text.trimEnd(), isLiteral: false, position });
    }
  }
  return assignments;
}

function unescape(escape: string): string {
  if (escape[1] !== '0') return ESCAPES[escape[1] as keyof typeof ESCAPES];
  const digits = escape.slice(2);
  return /^[0-3][0-7]{2}$/u.test(digits) ? String.fromCharCode(parseInt(digits, 8)) : `\\${digits}`;
}

/** `format: raw` has no quotes, escapes or references. */
function parseRaw(source: string, file: string, sources: ProjectSources): readonly Assignment[] {
  return source.split(/\r?\n/u).flatMap((line, index) => {
    const position = { file, line: index + 1, column: 1 };
    if (/^\s*(?:#|$)/u.test(line)) return [];
    const [, name, text] = /^\s*([^\s=]+)(?:=(.*))?$/su.exec(line) ?? [];
    if (name !== undefined) return { name, text, isLiteral: true, position };
    sources.report({ position, message: 'this line is not a variable assignment', expected: 'NAME=value' });
    return [];
  });
}
