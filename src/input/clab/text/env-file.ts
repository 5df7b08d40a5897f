export interface EnvFile {
  readonly variables: Readonly<Record<string, string>>;
  readonly problems: readonly EnvFileProblem[];
}

export interface EnvFileProblem {
  /** The line and column are 1-based. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  readonly expected?: string;
}

/** Whitespace within a line. A line feed ends a statement. */
const INLINE_SPACE = '[\\t\\v\\f \\u0085\\u00A0]';
const INLINE_SPACE_PATTERN = new RegExp(INLINE_SPACE, 'u');
const STATEMENT = new RegExp(
  `(?:export${INLINE_SPACE}+)?([\\p{L}\\p{N}_.]+(?:${INLINE_SPACE}+[\\p{L}\\p{N}_.]+)*)${INLINE_SPACE}*[=:]${INLINE_SPACE}*`,
  'uy',
);
const WHITESPACE_AND_COMMENTS = /(?:\s|#[^\n]*(?:\n|$))*/uy;
const TO_END_OF_LINE = /[^\n]*/uy;

/**
 * Parses an env file as containerlab does (joho/godotenv 1.5). It supports `NAME=value`, `export NAME=value`, `#`
 * comments, multi-line single or double quotes, and `$NAME` references to earlier lines. Parsing stops at the first
 * invalid statement, for which containerlab rejects the lab.
 */
export function parseEnvFile(source: string): EnvFile {
  const text = source.replaceAll(/\r\n?/gu, '\n');
  const variables = new Map<string, string>();
  const reject = (offset: number, message: string, expected?: string): EnvFile => {
    const lines = text.slice(0, offset).split('\n');
    const position = { line: lines.length, column: (lines.at(-1) ?? '').length + 1 };
    const problem = { ...position, message, ...(expected !== undefined && { expected }) };
    return { variables: Object.fromEntries(variables), problems: [problem] };
  };
  for (let offset = 0; ;) {
    offset += matchAt(WHITESPACE_AND_COMMENTS, text, offset).length;
    if (offset >= text.length) return { variables: Object.fromEntries(variables), problems: [] };
    STATEMENT.lastIndex = offset;
    const statement = STATEMENT.exec(text);
    if (statement?.[1] === undefined) {
      return reject(offset, 'this line is not a variable assignment', 'NAME=value, or a comment that starts with #');
    }
    offset += statement[0].length;
    const quote = text[offset];
    const isQuoted = quote === '"' || quote === "'";
    const end = isQuoted ? findClosingQuote(text, offset) : offset + matchAt(TO_END_OF_LINE, text, offset).length;
    if (end === undefined) return reject(offset, `this ${quote ?? ''} is never closed`);
    const value = isQuoted
      ? unquote(text.slice(offset, end), quote, variables)
      : expandVariables(stripComment(text.slice(offset, end)), variables);
    variables.set(statement[1], value);
    offset = isQuoted ? end + 1 : end;
  }
}

function matchAt(pattern: RegExp, text: string, offset: number): string {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0] ?? '';
}

/** Returns the index of the quote that closes the one at `from`, skipping escaped quotes. */
function findClosingQuote(text: string, from: number): number | undefined {
  for (let offset = from + 1; offset < text.length; offset++) {
    if (text[offset] === text[from] && text[offset - 1] !== '\\') return offset;
  }
  return undefined;
}

/** The last `#` that follows whitespace starts a comment. A `#` at the start of the value does not. */
function stripComment(line: string): string {
  const value = new RegExp(`^(.*${INLINE_SPACE})#.*$`, 'su').exec(line)?.[1] ?? line;
  let [start, end] = [0, value.length];
  while (start < end && INLINE_SPACE_PATTERN.test(value[start] ?? '')) start += 1;
  while (start < end && INLINE_SPACE_PATTERN.test(value[end - 1] ?? '')) end -= 1;
  return value.slice(start, end);
}

/**
 * Removes the quotes from a value. In double quotes, it also resolves escapes and variables.
 * @param text The value, including its opening quote.
 */
function unquote(text: string, quote: string, variables: ReadonlyMap<string, string>): string {
  const inner = text.replace(new RegExp(`^${quote}+|${quote}+$`, 'gu'), '');
  if (quote === "'") return inner;
  const lineBreaks: Readonly<Record<string, string>> = { '\\n': '\n', '\\r': '\r' };
  const escaped = inner.replaceAll(/\\./gu, (pair) => lineBreaks[pair] ?? pair).replaceAll(/\\([^$])/gu, '$1');
  return expandVariables(escaped, variables);
}

/** Expands uppercase `$NAME` and `${NAME}`. An unset variable is empty, and a backslash escapes the dollar sign. */
function expandVariables(text: string, variables: ReadonlyMap<string, string>): string {
  return text.replaceAll(/(\\)?\$\(?\{?([A-Z0-9_]+)?\}?/gu, (all: string, backslash?: string, name?: string) => {
    if (backslash !== undefined) return all.slice(1);
    return name === undefined ? all : (variables.get(name) ?? '');
  });
}
