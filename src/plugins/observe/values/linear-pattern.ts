import type { RE2JS } from 're2js';
import type { ParamRejection } from '../../../input/scenario/rejection.ts';
import {
  CAPTURE_GROUP,
  LOOKAHEAD,
  LOOKBEHIND,
  toLinearRegex,
  tokenizePattern,
} from '../../probe/requests/search-pattern.ts';

/** Compiles the pattern of a signal. `^` and `$` match at each line. */
export function compileLinearPattern(pattern: string): RE2JS {
  const tokens = tokenizePattern(pattern).map((token) => {
    // RE2 does not end a line at a carriage return, and allows fewer group names.
    if (token === '^' || token === '$') return `(?:${token}|\\r)`;
    return CAPTURE_GROUP.test(token) ? '(' : token;
  });
  return toLinearRegex(new RegExp(tokens.join(''), 'mu'));
}

/** Returns why a signal cannot use a pattern that `regexSchema` accepts. */
export function findPatternProblem(pattern: string): ParamRejection | undefined {
  const lookaround = tokenizePattern(pattern).find((token) => LOOKAHEAD.test(token) || LOOKBEHIND.test(token));
  if (lookaround !== undefined) {
    return { message: `'${lookaround}' is not supported: the pattern of a signal cannot have lookarounds` };
  }
  if (pattern.includes('\b')) {
    const hint = 'in double quotes, YAML turns \\b into a backspace; write the pattern in single quotes';
    return { message: 'the pattern contains a backspace character', hint };
  }
  return compileLinearPattern(pattern).test('')
    ? { message: 'the pattern matches an empty text', hint: 'use + instead of *' }
    : undefined;
}

/** Returns why a pattern cannot match a single line. A line of a log also has no terminal codes. */
export function findLinePatternProblem(pattern: string, isLog: boolean): ParamRejection | undefined {
  const tokens = tokenizePattern(pattern);
  if (tokens.some((token) => /^(?:\n|\\(?:n|x0a|u000a|cj))$/iu.test(token))) {
    return { message: 'the pattern contains a newline, but it is applied to one line at a time', hint: 'use ^ and $' };
  }
  return isLog && tokens.some((token) => /^(?:\x1b|\\(?:x1b|u001b))$/iu.test(token))
    ? { message: 'the pattern contains an escape character, but chaos removes terminal codes from a log' }
    : undefined;
}
