import type { Problem } from '../../../base/errors/chaos-error.ts';

/** The optional details of an error message. */
export type ProblemDetails = { readonly [Key in 'reason' | 'expected' | 'near' | 'hint']?: Problem[Key] | undefined };

/** An error at an offset in an expression's text. The caller that knows the file adds the line and column. */
export class ExpressionError extends Error {
  /** The 0-based index into the expression's text. */
  readonly offset: number;
  readonly expected: string | undefined;
  readonly near: string | undefined;
  readonly hint: string | undefined;

  constructor(offset: number, message: string, details: ProblemDetails = {}) {
    super(message);
    this.offset = offset;
    this.expected = details.expected;
    this.near = details.near;
    this.hint = details.hint;
  }
}
