import { MappedTextBuilder, type MappedText } from './mapped-text.ts';

/** The start of a line up to its value: list dashes, a key, and anchors or tags. */
const LINE_PREFIX =
  /( *)((?:- +)*)((?:"[^"\n]*"|'[^'\n]*'|[^\s"'#[{][^\n#]*?):(?:[ \t]+|(?=\r?\n)))?(?:[&!]\S+[ \t]*)*/uy;
const FLOW_TOKEN =
  /\s+|#[^\r\n]*|"(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[[\]{},:]|[^\s"'](?:[^\s,[\]{}:]|:(?!\s)|[ \t]+(?=[^\s#]))*/suy;

/**
 * Adds the spaces that YAML 1.2 requires, but containerlab's YAML library (a port of libyaml) does not:
 * - before a comment that follows a bracket, a comma or a quote;
 * - at the start of the continuation lines of a quoted string, or of a list or map in brackets.
 *
 * It also quotes a lone `-` in brackets, as in `[cat, -]`.
 */
export function relaxYaml(source: string): MappedText {
  const builder = new MappedTextBuilder();
  let copied = 0;
  let parentColumn = 0;
  let isInScalar = false;
  for (let offset = 0; offset < source.length; offset = source.indexOf('\n', offset) + 1 || source.length) {
    LINE_PREFIX.lastIndex = offset;
    const [prefix = '', indent = '', dashes = '', key] = LINE_PREFIX.exec(source) ?? [];
    if (/[\r\n#]/u.test(source.charAt(offset + indent.length))) continue;
    // A block scalar or an unquoted string continues on all lines that are indented further than its parent.
    if (isInScalar && indent.length > parentColumn) continue;
    if (key !== undefined) parentColumn = indent.length + dashes.length;
    else if (dashes !== '') parentColumn = indent.length + dashes.lastIndexOf('-');
    offset += prefix.length;
    isInScalar = !/["'[{\r\n#]/u.test(source.charAt(offset));
    if (!/["'[{]/u.test(source.charAt(offset))) continue;
    const value = scanFlowValue(source, offset);
    if (value === undefined) break;
    for (const gap of value.gaps) {
      builder.add(source.slice(copied, gap), copied, true);
      if (source[gap - 1] === '\n') builder.add(' '.repeat(parentColumn + 1), gap, false);
      else builder.add(source[gap] === '-' ? '"-"' : ' ', gap, false);
      copied = source[gap] === '-' && source[gap - 1] !== '\n' ? gap + 1 : gap;
    }
    offset = value.end;
  }
  builder.add(source.slice(copied), copied, true);
  return builder.build();
}

/** Returns the end of a quoted or bracketed value, and the offsets that need a change. Undefined if it is never closed. */
function scanFlowValue(source: string, start: number): { end: number; gaps: readonly number[] } | undefined {
  const gaps: number[] = [];
  let depth = 0;
  let end = start;
  do {
    FLOW_TOKEN.lastIndex = end;
    const token = FLOW_TOKEN.exec(source)?.[0];
    if (token === undefined) return undefined;
    if (token === '[' || token === '{') depth++;
    if (token === ']' || token === '}') depth--;
    for (const { index } of token.matchAll(/\n/gu)) gaps.push(end + index + 1);
    if (token === '-' && /[,\]}]/u.test(source.charAt(end + 1))) gaps.push(end);
    end += token.length;
    if (source[end] === '#' && !/\s$/u.test(token)) gaps.push(end);
  } while (depth > 0);
  return { end, gaps };
}
