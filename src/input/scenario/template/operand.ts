import { ExpressionError } from '../expression/expression-error.ts';

/** The operators of expressions, from the weakest to the strongest. */
const OPERATORS: readonly string[] = [
  String.raw`(?<![\w.-])or(?![\w.-])`,
  String.raw`(?<![\w.-])and(?![\w.-])`,
  String.raw`(?<![\w.-])not(?![\w.-])`,
  String.raw`[<>]=?|[=!]=|(?<![\w.-])in(?= *\[)`,
  String.raw`\+|(?<= )-(?= )`,
  String.raw`(?<![.[,])\*(?![.\]])|\/(?!s\b)`,
];
const PATTERNS = OPERATORS.map((source) => ({
  inside: new RegExp(source, 'u'),
  before: new RegExp(`(?:${source}) *$`, 'u'),
  after: new RegExp(`^ *(?:${source})`, 'u'),
}));

/** Operators are short, so this much text next to a reference is enough to find one. */
const CONTEXT_LENGTH = 40;

/**
 * Puts a value in parentheses if an operator next to it would otherwise take only a part of it, as in `2 * ${x}` with
 * `1s + 1s`.
 * @throws ExpressionError if the value would end the quoted string that it is in
 */
export function toOperand(value: string, expression: string, start: number, end: number): string {
  if (/["']/u.test(value)) {
    const [quote] = /["']/u.exec(expression.slice(0, start).replaceAll(/"[^"]*"|'[^']*'/gu, '')) ?? [];
    if (quote !== undefined && value.includes(quote)) {
      throw new ExpressionError(start, `the value ${value} contains ${quote}, which would end this string`, {
        hint: 'write the parameter as $name, without quotes',
      });
    }
  }
  const own = PATTERNS.findIndex(({ inside }) => inside.test(value));
  const before = expression.slice(Math.max(0, start - CONTEXT_LENGTH), start);
  const after = expression.slice(end, end + CONTEXT_LENGTH);
  const left = PATTERNS.findLastIndex((pattern) => pattern.before.test(before));
  const right = PATTERNS.findLastIndex((pattern) => pattern.after.test(after));
  const isSplit = own < Math.max(left, right) || (own === left && /[-/=<>] *$/u.test(before));
  return own >= 0 && isSplit ? `(${value})` : value;
}
