export interface EnvFile {
  readonly variables: Readonly<Record<string, string>>;
  readonly problems: readonly EnvFileProblem[];
}

export interface EnvFileProblem {
  /** both 1-based */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly expected?: string;
}

/** Between words of a line; a line feed ends a statement. */
const BLANK = '[\\t\\v\\f \\u0085\\u00A0]';
const IS_BLANK = new RegExp(BLANK, 'u');
const STATEMENT = new RegExp(
  `(?:export${BLANK}+)?([\\p{L}\\p{N}_.]+(?:${BLANK}+[\\p{L}\\p{N}_.]+)*)${BLANK}*[=:]${BLANK}*`,
  'uy',
);
const IGNORED = /(?:\s|#[^\n]*(?:\n|$))*/uy;
const TO_END_OF_LINE = /[^\n]*/uy;

/**
 * The variables of an env file as containerlab reads it (joho/godotenv 1.5): `NAME=value` or `export NAME=value`, `#`
 * comments, single or double quotes over several lines, `$NAME` of the lines before. What is no statement ends the file
 * there, and containerlab refuses the lab.
 */
export function readEnvFile(written: string): EnvFile {
  const text = written.replaceAll(/\r\n?/gu, '\n');
  const variables = new Map<string, string>();
  const refuse = (at: number, message: string, expected?: string): EnvFile => {
    const lines = text.slice(0, at).split('\n');
    const place = { line: lines.length, column: (lines.at(-1) ?? '').length + 1 };
    const problem = { ...place, message, ...(expected !== undefined && { expected }) };
    return { variables: Object.fromEntries(variables), problems: [problem] };
  };
  for (let at = 0; ;) {
    at += matchAt(IGNORED, text, at).length;
    if (at >= text.length) return { variables: Object.fromEntries(variables), problems: [] };
    STATEMENT.lastIndex = at;
    const statement = STATEMENT.exec(text);
    if (statement?.[1] === undefined) {
      return refuse(
        at,
        'this line is not a variable assignment',
        'NAME=value, or a comment that starts with #',
      );
    }
    at += statement[0].length;
    const quote = text[at];
    const isQuoted = quote === '"' || quote === "'";
    const end = isQuoted ? closing(text, at) : at + matchAt(TO_END_OF_LINE, text, at).length;
    if (end === undefined) return refuse(at, `this ${quote ?? ''} is never closed`);
    const value = isQuoted
      ? unquoted(text.slice(at, end), quote, variables)
      : expanded(withoutComment(text.slice(at, end)), variables);
    variables.set(statement[1], value);
    at = isQuoted ? end + 1 : end;
  }
}

function matchAt(pattern: RegExp, text: string, at: number): string {
  pattern.lastIndex = at;
  return pattern.exec(text)?.[0] ?? '';
}

/** Where the quote that opens at `from` is closed; a backslash before it keeps it open. */
function closing(text: string, from: number): number | undefined {
  for (let at = from + 1; at < text.length; at++) {
    if (text[at] === text[from] && text[at - 1] !== '\\') return at;
  }
  return undefined;
}

/** The last `#` after a blank begins a comment; one that begins the value does not. */
function withoutComment(line: string): string {
  const found = new RegExp(`^(.*${BLANK})#.*$`, 'su').exec(line)?.[1] ?? line;
  let [start, end] = [0, found.length];
  while (start < end && IS_BLANK.test(found[start] ?? '')) start += 1;
  while (start < end && IS_BLANK.test(found[end - 1] ?? '')) end -= 1;
  return found.slice(start, end);
}

/** @param text with the quote that opens it */
function unquoted(text: string, quote: string, variables: ReadonlyMap<string, string>): string {
  const inner = text.replace(new RegExp(`^${quote}+|${quote}+$`, 'gu'), '');
  if (quote === "'") return inner;
  const feeds: Readonly<Record<string, string>> = { '\\n': '\n', '\\r': '\r' };
  const escaped = inner
    .replaceAll(/\\./gu, (pair) => feeds[pair] ?? pair)
    .replaceAll(/\\([^$])/gu, '$1');
  return expanded(escaped, variables);
}

/** `$NAME` and `${NAME}` in capitals; one that is not set is empty, and a backslash keeps the dollar sign. */
function expanded(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(
    /(\\)?\$\(?\{?([A-Z0-9_]+)?\}?/gu,
    (all: string, backslash?: string, name?: string) => {
      if (backslash !== undefined) return all.slice(1);
      return name === undefined ? all : (variables.get(name) ?? '');
    },
  );
}
