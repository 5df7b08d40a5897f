import { ChaosError } from '../../../base/errors/chaos-error.ts';
import type { Dimension } from '../../../model/signal/quantity.ts';
import { CLOCK_FORMAT_HINT, parseQuantity, quantityPattern } from '../quantity-format.ts';
import { ExpressionError } from './expression-error.ts';

interface TokenPosition {
  readonly offset: number;
  readonly length: number;
}

export type ExpressionToken = TokenPosition &
  (
    | { readonly type: 'quantity'; readonly dimension: Dimension; readonly value: number }
    | { readonly type: 'string'; readonly value: string }
    /** A name with its dots and instance keys: `users-a.ok`, `bfd.session["spine1","leaf1"].up`, `cut[1].end`. */
    | { readonly type: 'name'; readonly value: string }
    | { readonly type: 'param'; readonly value: string }
    | { readonly type: 'symbol'; readonly value: Punctuation }
    | { readonly type: 'end' }
  );

const symbols = ['==', '!=', '<=', '>=', '..', '<', '>', '+', '-', '*', '/', '(', ')', '[', ']', ','] as const;
export type Punctuation = (typeof symbols)[number];

/** Operators of other languages, each with a hint for the user. */
const unsupportedOperators: readonly (readonly [string, string])[] = [
  ['&&', "write 'and'"],
  ['||', "write 'or'"],
  ['===', "write '=='"],
  ['<>', "write '!='"],
  ['=', "write '=='"],
  ['!', "write 'not'"],
  ['?', "'a ? b : c' is not supported; use 'and', 'or' and 'not'"],
  ['|', "write 'or'"],
  ['&', "write 'and'"],
  ['^', 'exponentiation is not supported'],
  ['%', 'a percent sign must directly follow a number, as in 30%'],
  // Word processors substitute these characters.
  ['≤', "write '<='"],
  ['≥', "write '>='"],
  ['≠', "write '!='"],
  ['–', "write '-'"],
  ['—', "write '-'"],
  ['−', "write '-'"],
  ['×', "write '*'"],
  ['÷', "write '/'"],
  ['…', "write '..'"],
];

const spacePattern = /\s+/y;
const stringPattern = /"([^"]*)"|'([^']*)'/y;
/** Matches an IP address, a prefix, a MAC address or a version. It would be misread as a number or a name. */
const addressPattern = /(?:\d+(?:\.\d+){2}|(?:[\da-f]{1,4}:){5}|(?:[\da-f]{1,4}:)+:|::)[\w.:/-]*/iy;
const segmentPattern = /[A-Za-z_0-9]+(?:-+[A-Za-z_0-9]+)*/y;
/** A `*` between two dots is a wildcard. Anywhere else outside of brackets, it is a multiplication. */
const wildcardSegmentPattern = /\.\*(?=\.[A-Za-z_0-9])/y;
const nameStartPattern = /[A-Za-z_]/;
const indexKeyPattern = /\s*(?:"([^"]*)"|'([^']*)'|(\d+|\*))\s*/y;
const paramPattern = /\$([A-Za-z_][A-Za-z_0-9]*(?:-[A-Za-z_0-9]+)*)/y;

/**
 * Splits an expression into tokens. The last token is 'end'. A hyphen is part of a name unless it has spaces around it.
 */
export function tokenize(source: string): readonly ExpressionToken[] {
  const tokens: ExpressionToken[] = [];
  let offset = 0;
  for (;;) {
    offset += matchAt(spacePattern, source, offset)?.[0].length ?? 0;
    if (offset >= source.length) break;
    const token = readToken(source, offset);
    tokens.push(token);
    offset += token.length;
  }
  tokens.push({ type: 'end', offset: source.length, length: 0 });
  return tokens;
}

function readToken(source: string, offset: number): ExpressionToken {
  const character = source[offset] ?? '';
  const [address] = matchAt(addressPattern, source, offset) ?? [];
  if (address !== undefined) {
    throw new ExpressionError(offset, `${address} is not a number or a name`, {
      hint: `put an address or a version in quotes: "${address}"`,
    });
  }
  if (/\d/.test(character)) return readQuantity(source, offset);
  if (nameStartPattern.test(character)) return readName(source, offset);
  if (character === '"' || character === "'") {
    const match = matchAt(stringPattern, source, offset);
    if (match === null) throw new ExpressionError(offset, 'this string has no closing quote');
    const value = match[1] ?? match[2] ?? '';
    return { type: 'string', value, offset, length: match[0].length };
  }
  if (character === '$') {
    const match = matchAt(paramPattern, source, offset);
    const [reference] = /^\$\{[^{}]*\}/u.exec(source.slice(offset, offset + 100)) ?? [];
    if (reference !== undefined) throw new ExpressionError(offset, `${reference} has no value here`);
    if (match?.[1] === undefined) throw new ExpressionError(offset, 'expected a parameter name after $');
    return { type: 'param', value: match[1], offset, length: match[0].length };
  }
  const unsupported = unsupportedOperators.find(([sign]) => source.startsWith(sign, offset));
  const symbol = symbols.find((sign) => source.startsWith(sign, offset));
  if (unsupported !== undefined && (symbol === undefined || unsupported[0].length > symbol.length)) {
    throw new ExpressionError(offset, `'${unsupported[0]}' is not a supported operator`, {
      hint: unsupported[1],
    });
  }
  if (symbol === undefined) {
    const code = (source.codePointAt(offset) ?? 0).toString(16).toUpperCase().padStart(4, '0');
    // Text that is copied from a web page may contain characters such as a zero-width space.
    const isVisible = !/[\p{C}\p{Z}]/u.test(character);
    const message = isVisible ? `unexpected '${character}'` : `unexpected invisible character U+${code}`;
    throw new ExpressionError(offset, message, {
      hint: isVisible ? suggestAscii(source.slice(offset)) : 'retype the expression instead of pasting it',
    });
  }
  return { type: 'symbol', value: symbol, offset, length: symbol.length };
}

/** Suggests a replacement for an unexpected character, such as a typographic quote. */
function suggestAscii(rest: string): string | undefined {
  const [character = ''] = rest;
  if ('“”„«»‘’‚'.includes(character)) return 'use straight quotes; a quantity needs no quotes';
  const decimal = /^\.\d+[\w%]*/u.exec(rest)?.[0];
  if (decimal !== undefined) return `write 0${decimal}`;
  if (/^\.[*A-Za-z]/u.test(rest)) return "'*' replaces a whole node name, as in db.*.role or db.role[*]";
  if (character === ':') return CLOCK_FORMAT_HINT;
  const normalized = character.normalize('NFKC');
  return normalized !== character && /^[!-~]+$/u.test(normalized) ? `write ${normalized}` : undefined;
}

function readQuantity(source: string, offset: number): ExpressionToken {
  const match = matchAt(quantityPattern, source, offset);
  const literal = match?.[0] ?? source[offset] ?? '';
  try {
    const { dimension, value } = parseQuantity(literal);
    return { type: 'quantity', dimension, value, offset, length: literal.length };
  } catch (error) {
    if (!(error instanceof ChaosError)) throw error;
    throw new ExpressionError(offset, error.message);
  }
}

function readName(source: string, offset: number): ExpressionToken {
  let end = offset;
  let value = '';
  for (;;) {
    const part = matchAt(segmentPattern, source, end)?.[0] ?? '';
    value += part;
    end += part.length;
    while (source[end] === '[') {
      const index = readInstanceKeys(source, end);
      value += index.text;
      end = index.end;
    }
    const wildcard = matchAt(wildcardSegmentPattern, source, end)?.[0] ?? '';
    value += wildcard;
    end += wildcard.length;
    // `a..b` is a range of two names. A trailing dot, as in `a.`, is reported later as an error.
    if (source[end] !== '.' || !/[A-Za-z_0-9]/.test(source[end + 1] ?? '')) break;
    value += '.';
    end += 1;
  }
  return { type: 'name', value, offset, length: end - offset };
}

/** Reads `["spine1","leaf1"]`, `[1]` or `[*]` directly after a name, and returns it without spaces. */
function readInstanceKeys(source: string, openBracketOffset: number): { readonly text: string; readonly end: number } {
  const keys: string[] = [];
  let end = openBracketOffset + 1;
  for (;;) {
    const match = matchAt(indexKeyPattern, source, end);
    if (match === null) {
      const hint = 'write an index as x["a","b"] or cut[1]; put a space between \'in\' and its list: x in [a, b]';
      throw new ExpressionError(end, 'expected a quoted name or a number in the brackets', {
        hint,
      });
    }
    keys.push(match[3] ?? JSON.stringify(match[1] ?? match[2] ?? ''));
    end += match[0].length;
    const separator = source[end];
    end += 1;
    if (separator === ']') return { text: `[${keys.join(',')}]`, end };
    if (separator !== ',') throw new ExpressionError(end - 1, "expected ',' or ']'");
  }
}

function matchAt(pattern: RegExp, source: string, offset: number): RegExpExecArray | null {
  pattern.lastIndex = offset;
  return pattern.exec(source);
}
