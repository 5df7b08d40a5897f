import type { ParamRejection } from '../../../input/scenario/rejection.ts';

/** Compiles a pattern so that a search takes linear time. It has the flags `g` and `m`. */
export type CompilePattern = (pattern: string) => RegExp;

/** V8's linear engine unrolls repetitions, up to kMaxReplicationFactor (regexp/experimental/experimental-compiler.cc). */
const MAX_COPIES = 16;

/** An escape, a character class, the start of a group, a quantifier or one character. */
const TOKEN = /\\.|\[(?:\\.|[^\\\]])*\]|\(\?<?[=!]|\(\?:|\(\?<[^>]*>|(?:[*+?]|\{\d+(?:,\d*)?\})\??|./gsu;

/**
 * Returns why the linear engine cannot run a pattern, or why the pattern is useless. The pattern must be valid with the
 * flag `u`.
 */
export function findPatternProblem(pattern: string): ParamRejection | undefined {
  const tokens = pattern.match(TOKEN) ?? [];
  const unsupported = tokens.find((token) => /^(?:\(\?<?[=!]|\\[1-9k])$/u.test(token));
  if (unsupported !== undefined) {
    return { message: `'${unsupported}' is not supported: a pattern cannot have lookarounds or backreferences` };
  }
  if (pattern.includes('\b')) {
    const hint = 'in double quotes, YAML turns \\b into a backspace; write the pattern in single quotes';
    return { message: 'the pattern contains a backspace character', hint };
  }
  const unicodeEscape = /\\[pPu]\{/u.exec(pattern.replaceAll('\\\\', ''))?.[0];
  if (unicodeEscape !== undefined) {
    return { message: `'${unicodeEscape}...}' is not supported`, hint: 'write the characters themselves' };
  }
  if (countCopies(tokens) > MAX_COPIES) {
    const message = `the pattern repeats a part more than ${MAX_COPIES} times; nested counts multiply, and + counts as 2`;
    return { message, hint: 'use + or * instead of a count' };
  }
  return new RegExp(pattern).test('')
    ? { message: 'the pattern matches an empty text', hint: 'use + instead of *' }
    : undefined;
}

/** Returns why a pattern cannot match a single line. A line of a log also has no terminal codes. */
export function findLinePatternProblem(pattern: string, isLog: boolean): ParamRejection | undefined {
  const tokens = (pattern.match(TOKEN) ?? []).map((token) => (token.startsWith('[') || token === '\\\\' ? '.' : token));
  const literals = tokens.join('');
  if (/\n|\\(?:n|x0a|u000a|cj)/iu.test(literals)) {
    return { message: 'the pattern contains a newline, but it is applied to one line at a time', hint: 'use ^ and $' };
  }
  return isLog && /\x1b|\\(?:x1b|u001b)/iu.test(literals)
    ? { message: 'the pattern contains an escape character, but chaos removes terminal codes from a log' }
    : undefined;
}

export function countCaptureGroups(pattern: string): number {
  return (pattern.match(TOKEN) ?? []).filter((token) => /^\((?:\?<.+>)?$/su.test(token)).length;
}

/** Returns how often the engine would copy the most repeated part of a pattern. */
function countCopies(tokens: readonly string[]): number {
  const enclosing: number[] = [];
  let groupMax = 1;
  let last = 1;
  for (const token of tokens) {
    if (token.startsWith('(')) {
      enclosing.push(groupMax);
      groupMax = 1;
    } else if (token === ')') {
      last = groupMax;
      groupMax = Math.max(groupMax, enclosing.pop() ?? 1);
    } else if (/^[*+?{]/u.test(token)) {
      const [, min = token.startsWith('+') ? '1' : '0', comma, max] = /^\{(\d+)(,)?(\d+)?/u.exec(token) ?? [];
      const isExact = token.startsWith('{') && comma === undefined;
      groupMax = Math.max(groupMax, last * (isExact ? Number(min) : Number(max ?? Number(min) + 1)));
    } else last = 1;
  }
  return groupMax;
}
