import { RE2JS } from 're2js';
import { getOrCreate } from '../../../base/collections/maps.ts';

// Users write patterns in JavaScript syntax, and RE2 runs them in linear time. V8's own search can take exponential
// time, and a timeout cannot end it, because lab time stands still during a search.

/** An escape, a character class, the start of a group, a quantifier or one character. */
const TOKEN =
  /\\(?:[pPu]\{[^}]*\}|u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|u\w{4}|x\w\w|c\w|k<[^>]*>|\d+|.)|\[(?:\\.|[^\\\]])*\]|\(\?(?:<?[=!]|<[^>]*>|[^:]*:)|(?:[*+?]|\{[\d,]+\})\??|./gsu;
const QUANTIFIER = /^[*+?{]/u;
export const CAPTURE_GROUP: RegExp = /^\((?:\?<.+>)?$/su;
export const LOOKAHEAD: RegExp = /^\(\?[=!]$/u;
export const LOOKBEHIND: RegExp = /^\(\?<[=!]$/u;

/** Splits a pattern that is valid with the flag `u`. */
export function tokenizePattern(pattern: string): readonly string[] {
  return pattern.match(TOKEN) ?? [];
}

/** @throws RE2JSException if RE2 lacks a feature of the pattern */
export function toLinearRegex(regex: RegExp): RE2JS {
  return RE2JS.compile(RE2JS.translateRegExp(regex), RE2JS.LOOKBEHINDS);
}

interface PatternSearch {
  matches(text: string): boolean;
  /** Returns the end of the first match. For a pattern with a lookahead, that is the end of the text. */
  findEnd(text: string): number | undefined;
}

const searches = new Map<string, PatternSearch>();

/** Compiles a pattern at its first use. The first call in a process also loads the library. */
export function getSearch(pattern: string): PatternSearch {
  return getOrCreate(searches, pattern, () => createSearch(pattern));
}

function createSearch(pattern: string): PatternSearch {
  // RE2 allows no capture in a lookbehind.
  const tokens = tokenizePattern(pattern).map((token) => (CAPTURE_GROUP.test(token) ? '(?:' : token));
  if (tokens.some((token) => LOOKAHEAD.test(token))) {
    // RE2 has no lookaheads, but a lookahead is a lookbehind in the reversed text.
    const reversed = toLinearRegex(new RegExp(reversePattern(tokens), 'u'));
    const matches = (text: string): boolean => reversed.test(Array.from(text).reverse().join(''));
    return { matches, findEnd: (text) => (matches(text) ? text.length : undefined) };
  }
  const regex = toLinearRegex(new RegExp(tokens.join(''), 'u'));
  return {
    matches: (text) => regex.test(text),
    findEnd(text) {
      const matcher = regex.matcher(text);
      return matcher.find() ? matcher.end() : undefined;
    },
  };
}

const REVERSED_TOKENS: Readonly<Record<string, string>> = { '^': '$', $: '^', '(?=': '(?<=', '(?!': '(?<!' };

/** Returns a pattern that matches the reverse of each text that the tokens match. They must have no lookbehind. */
function reversePattern(tokens: readonly string[]): string {
  // The empty group keeps two terms from merging, as `\0` and `1` would.
  const join = (terms: readonly string[]): string => terms.toReversed().join('(?:)');
  const enclosing: string[][] = [];
  let terms: string[] = [];
  for (const token of tokens.map((each) => REVERSED_TOKENS[each] ?? each)) {
    if (token.startsWith('(')) {
      enclosing.push([...terms, token]);
      terms = [];
    } else if (token === ')') {
      const body = join(terms);
      terms = enclosing.pop()!;
      terms.push(`${terms.pop()!}${body})`);
    } else terms.push(QUANTIFIER.test(token) ? terms.pop()! + token : token);
  }
  return join(terms);
}
