import { z } from 'zod';
import { errorMessage } from '../../../base/errors/chaos-error.ts';
import { getSearch, LOOKAHEAD, LOOKBEHIND, tokenizePattern } from './search-pattern.ts';

export const regexSchema: z.ZodType<string> = z.string().refine((text) => findRegexProblem(text) === undefined, {
  error: ({ input }) =>
    `expected a regular expression such as "ready|primary": ${findRegexProblem(String(input)) ?? ''}`,
});

/** Syntax of other regular expression engines. */
const FOREIGN_SYNTAX = [
  [/\(\?[a-z]+[):]/u, 'flags such as (?i) are not supported; write [Ee]rror to match both cases'],
  [/\[:[a-z]+:\]/u, 'classes such as [[:digit:]] are not supported; write \\d or [0-9]'],
  [/\\[AzZ]/u, '\\A and \\z are not supported; write ^ and $'],
  [/\(\?P</u, 'write a named group as (?<name>...)'],
] as const;

function findRegexProblem(text: string): string | undefined {
  return findSyntaxProblem(text) ?? findUnsupportedFeature(text);
}

function findSyntaxProblem(text: string): string | undefined {
  try {
    new RegExp(text, 'u');
    return undefined;
  } catch (error) {
    // V8 writes 'Invalid regular expression: /(/u: Unterminated group'.
    const cause = errorMessage(error).split(': ').at(-1) ?? '';
    return FOREIGN_SYNTAX.find(([pattern]) => pattern.test(text))?.[1] ?? `${cause.toLowerCase()} (JavaScript syntax)`;
  }
}

function findUnsupportedFeature(text: string): string | undefined {
  const tokens = tokenizePattern(text);
  const findToken = (kind: RegExp): string | undefined => tokens.find((token) => kind.test(token));
  const backreference = findToken(/^\\[1-9k]/u);
  if (backreference !== undefined) return `backreferences such as ${backreference} are not supported`;
  if (findToken(LOOKAHEAD) !== undefined && findToken(LOOKBEHIND) !== undefined) {
    return 'a pattern cannot have both a lookahead and a lookbehind';
  }
  try {
    getSearch(text);
    return undefined;
  } catch (error) {
    // The library writes 'error parsing regexp: invalid repeat count: `{1001}`'.
    const cause = errorMessage(error).replace('error parsing regexp: ', '');
    return `RE2, which runs the pattern, does not support it (${cause})`;
  }
}
