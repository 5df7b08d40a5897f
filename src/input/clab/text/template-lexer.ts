/** An invalid or unsupported construct in a template. `offset` is its position in the file. */
export class TemplateError extends Error {
  readonly offset: number;

  constructor(offset: number, message: string, cause?: Error) {
    super(message, { cause });
    this.offset = offset;
  }
}

/** A part of a Go template (text/template/parse/lex.go): literal text, or an action between `{{` and `}}`. */
export type TemplateChunk =
  | { readonly type: 'text'; readonly offset: number; readonly text: string }
  | { readonly type: 'action'; readonly offset: number; readonly tokens: readonly TemplateToken[] };

export interface TemplateToken {
  readonly type: 'name' | 'variable' | 'field' | 'text' | 'number' | 'punctuation';
  readonly offset: number;
  /** The token text, without the quotes of a string, the dot of a field, or the dollar sign of a variable. */
  readonly text: string;
  /** Whether whitespace precedes the token. `.a.b` is one value, but `.a .b` is two. */
  readonly hasLeadingSpace: boolean;
}

export function lexTemplate(source: string): readonly TemplateChunk[] {
  const chunks: TemplateChunk[] = [];
  let position = 0;
  let trimsNextText = false;
  const addText = (end: number, trimEnd: boolean): void => {
    let text = source.slice(position, end);
    const start = trimsNextText ? position + text.length - text.replace(/^[ \t\r\n]+/, '').length : position;
    text = source.slice(start, end);
    if (trimEnd) text = text.replace(/[ \t\r\n]+$/, '');
    if (text !== '') chunks.push({ type: 'text', offset: start, text });
  };
  for (;;) {
    const open = source.indexOf('{{', position);
    if (open < 0) break;
    const trimsPreviousText = /^-[ \t\r\n]/.test(source.slice(open + 2, open + 4));
    addText(open, trimsPreviousText);
    const comment = /^\{\{(?:-\s)?\s*\/\*[\s\S]*?\*\/(?:\s*\}\}|\s+-\}\})/.exec(source.slice(open));
    const end = comment === null ? readAction(source, open, trimsPreviousText, chunks) : open + comment[0].length;
    trimsNextText = /\s-$/.test(source.slice(open + 2, end - 2));
    position = end;
  }
  addText(source.length, false);
  return chunks;
}

const TOKEN_PATTERN =
  /(?<variable>\$\w*)|(?<field>\.[\p{L}_][\p{L}\p{Nd}_]*)|(?<number>[-+]?(?:0[xXbBoO][\da-fA-F_]+|\d[\d_]*(?:\.\d*)?(?:[eE][-+]?\d+)?|\.\d+))|(?<name>[\p{L}_][\p{L}\p{Nd}_]*)|(?<quoted>"(?:[^"\\\n]|\\.)*")|(?<raw>`[^`]*`)|(?<mark>:=|[|(),=.])/uy;

/** Reads one action and returns the offset after its `}}`. */
function readAction(source: string, open: number, trimsPreviousText: boolean, chunks: TemplateChunk[]): number {
  const tokens: TemplateToken[] = [];
  let position = open + (trimsPreviousText ? 3 : 2);
  for (;;) {
    const whitespace = /[ \t\r\n]*/y;
    whitespace.lastIndex = position;
    const whitespaceLength = whitespace.exec(source)?.[0].length ?? 0;
    position += whitespaceLength;
    const close = /^(?:-\}\}|\}\})/.exec(source.slice(position, position + 3));
    if (close !== null && (close[0] === '}}' || whitespaceLength > 0)) {
      chunks.push({ type: 'action', offset: open, tokens });
      return position + close[0].length;
    }
    TOKEN_PATTERN.lastIndex = position;
    const match = TOKEN_PATTERN.exec(source);
    if (match?.groups === undefined) {
      const rest = source.slice(position, position + 1);
      if (rest === '') throw new TemplateError(open, "'{{' is never closed");
      throw new TemplateError(position, `unexpected '${rest}' in a template`);
    }
    tokens.push({ ...classifyToken(match.groups), offset: position, hasLeadingSpace: whitespaceLength > 0 });
    position += match[0].length;
  }
}

function classifyToken(groups: Readonly<Record<string, string | undefined>>): Pick<TemplateToken, 'type' | 'text'> {
  const { variable, field, number, name, quoted, raw, mark = '' } = groups;
  if (variable !== undefined) return { type: 'variable', text: variable.slice(1) };
  if (field !== undefined) return { type: 'field', text: field.slice(1) };
  if (number !== undefined) return { type: 'number', text: number };
  if (name !== undefined) return { type: 'name', text: name };
  if (quoted !== undefined) return { type: 'text', text: unquote(quoted) };
  if (raw !== undefined) return { type: 'text', text: raw.slice(1, -1) };
  return { type: 'punctuation', text: mark };
}

function unquote(text: string): string {
  const named: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r' };
  return text
    .slice(1, -1)
    .replace(/\\(u[\da-fA-F]{4}|x[\da-fA-F]{2}|.)/gs, (_, escape: string) =>
      escape.length > 1 ? String.fromCodePoint(parseInt(escape.slice(1), 16)) : (named[escape] ?? escape),
    );
}
