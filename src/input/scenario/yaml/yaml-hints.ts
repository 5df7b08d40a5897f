import type { YamlNode } from './yaml-node.ts';

export interface YamlErrorExplanation {
  readonly offset: number;
  readonly message: string;
  readonly hint?: string;
}

const QUOTE_HINT = 'put the whole value in quotes';

/**
 * Rewrites an error from the YAML library as a message that names the likely mistake, such as an expression that needs
 * quotes.
 */
export function explainSyntaxError(text: string, offset: number, reason: string): YamlErrorExplanation {
  const character = text[offset] ?? '';
  const lineStart = text.lastIndexOf('\n', offset - 1) + 1;
  const textBeforeError = text.slice(lineStart, offset);
  const dashProblem = explainDashWithoutSpace(text, lineStart);
  if (dashProblem !== undefined) return dashProblem;
  if (/^unexpected end of the stream|^deficient indentation/.test(reason)) {
    const openOffset = findUnclosedQuote(text.slice(0, offset)) ?? findUnclosedBracket(text.slice(0, offset));
    if (openOffset !== undefined) {
      return { offset: openOffset, message: `this '${text[openOffset] ?? ''}' is never closed` };
    }
  }
  if (reason.startsWith('tab characters')) {
    return {
      offset,
      message: 'the indentation contains a tab',
      hint: 'indent YAML with spaces',
    };
  }
  if (/["']\s*$/.test(textBeforeError) && character !== '' && !'\n}],'.includes(character)) {
    return {
      offset,
      message: 'a quoted YAML string ends at its closing quote, but more text follows here',
      hint: `${QUOTE_HINT} of the other kind: '"up" == x.state'`,
    };
  }
  if (character === ':') {
    const word = /[^\s,[\]{}:]*$/.exec(textBeforeError)?.[0] ?? '';
    const colonProblem = explainColonWithoutSpace(text, lineStart);
    if (colonProblem !== undefined) return colonProblem;
    if (findUnclosedBracket(text.slice(0, offset)) !== undefined && /\S\s+\S+$/.test(textBeforeError.slice(-200))) {
      return {
        offset: offset - word.length,
        message: `YAML reads '${word}' as a key, but the comma before it is missing`,
        hint: `add a comma, or if this is part of the previous value, ${QUOTE_HINT}`,
      };
    }
    const ternary = textBeforeError.includes(' ? ')
      ? "; 'a ? b : c' is not supported, so use 'and', 'or' and 'not'"
      : '';
    return {
      offset,
      message: `YAML reads '${word}' as a key, because an unquoted ': ' follows it`,
      hint: `${QUOTE_HINT}${ternary}`,
    };
  }
  if (reason.startsWith('missed comma') && '[]{}'.includes(character)) {
    return {
      offset,
      message: `YAML stops at this '${character}': inside { } or [ ], an unquoted value ends at a comma or bracket`,
      hint: `${QUOTE_HINT}: ${text[offset - 1] === '$' ? "'${name}'" : `'x["a","b"] == 1'`}`,
    };
  }
  if (text.startsWith('```', offset)) {
    const message = 'this is a Markdown code fence, not YAML';
    return { offset, message, hint: 'remove the lines that start with ```' };
  }
  if ('@`%'.includes(character) && character !== '') {
    return {
      offset,
      message: `an unquoted YAML value cannot start with '${character}'`,
      hint: QUOTE_HINT,
    };
  }
  if ('}]'.includes(character) && character !== '') {
    return { offset, message: `this '${character}' has no matching opening bracket` };
  }
  return { offset, message: `invalid YAML: ${reason}` };
}

/** YAML reads `-id: a` as a key instead of a list item. Checks this line and the previous one. */
function explainDashWithoutSpace(text: string, lineStart: number): YamlErrorExplanation | undefined {
  const previousLineStart = text.lastIndexOf('\n', lineStart - 2) + 1;
  for (const start of [lineStart, previousLineStart]) {
    const match = /^([ \t]*)-([A-Za-z_][\w-]*:(?:[ \t][^\r\n]*)?)(?=[\r\n]|$)/u.exec(text.slice(start));
    if (match === null) continue;
    const [, indent = '', entry = ''] = match;
    return {
      offset: start + indent.length,
      message: 'the dash of a list item must be followed by a space',
      hint: `write - ${entry.trimEnd()}`,
    };
  }
  return undefined;
}

/** YAML reads `name:two-nodes` on the previous line as a string that continues on this line. */
function explainColonWithoutSpace(text: string, lineStart: number): YamlErrorExplanation | undefined {
  const precedingText = text.slice(0, Math.max(0, lineStart - 1));
  const start = precedingText.lastIndexOf('\n') + 1;
  const match = /^(\s*(?:- +)?)([A-Za-z_][\w-]*)(?::(?=[^ \t/])|([：﹕]))(.*)$/u.exec(
    precedingText.slice(start).trimEnd(),
  );
  if (match === null) return undefined;
  const [, indent = '', key = '', colon, value = ''] = match;
  let message = `'${key}:${value}' has no space after its colon`;
  if (colon !== undefined) message = `'${key}' is followed by a non-ASCII colon ('${colon}')`;
  else if (/^\s/u.test(value)) message = `'${key}:' is followed by a special space character, such as a no-break space`;
  return { offset: start + indent.length, message, hint: `write ${key}: ${value.trim()}` };
}

/** Returns the offset of an opening quote that is never closed. */
function findUnclosedQuote(text: string): number | undefined {
  const token = /"(?:[^"\\]|\\.)*"|'[^']*'|(?<=^|\s)#[^\n]*|(?<=^|[\s,[{])["']/gsu;
  for (const match of text.matchAll(token)) if (match[0].length === 1) return match.index;
  return undefined;
}

/** Returns the offset of the last unclosed bracket of a flow collection. Quotes and comments are skipped. */
function findUnclosedBracket(text: string): number | undefined {
  const openOffsets: number[] = [];
  const token = /"(?:[^"\\]|\\.)*"|'[^']*'|(?<=^|\s)#[^\n]*|[[\]{}]/gsu;
  for (const match of text.matchAll(token)) {
    if (match[0] === '[' || match[0] === '{') openOffsets.push(match.index);
    else if (match[0] === ']' || match[0] === '}') openOffsets.pop();
  }
  return openOffsets.at(-1);
}

/** Returns a hint if YAML may have cut an invalid value short at ` #` or at a comma. */
export function explainValue(text: string, node: YamlNode): string | undefined {
  if (node.type !== 'scalar' || !node.plain) return undefined;
  const rest = /^[ \t]+#[^\n]*/.exec(text.slice(node.end));
  if (rest !== null) {
    return `YAML reads '${rest[0].trim()}' as a comment; if it is part of the value, ${QUOTE_HINT}`;
  }
  if (node.inFlow && hasUnbalancedBrackets(node.text)) {
    return `inside { } or [ ], a comma ends an unquoted value, so YAML read only '${node.text}'; ${QUOTE_HINT}`;
  }
  return undefined;
}

/**
 * Returns a hint for a key without a value inside `{ }`. Such a key is usually the rest of an unquoted string that
 * contains a comma.
 */
export function explainKey(text: string, key: string, keyOffset: number): string | undefined {
  const after = text.slice(keyOffset + key.length);
  if (!/^\s*[,}\]]/.test(after) || !text.startsWith(key, keyOffset)) return undefined;
  if (/^[^:]*:\S/.test(key)) return `a key needs a space after its colon: '${key.replace(':', ': ')}'`;
  return `inside { }, a comma ends an unquoted value, so YAML reads '${key}' as a separate key; ${QUOTE_HINT}`;
}

function hasUnbalancedBrackets(text: string): boolean {
  const count = (character: string): number => text.split(character).length - 1;
  return count('(') !== count(')') || count('[') !== count(']');
}
