/** The optional details of an error message. */
export interface ProblemDetails {
  /** See `Problem.reason`. */
  readonly reason?: string | undefined;
  readonly expected?: string | undefined;
  /** The most similar valid name or value, for a "did you mean" suggestion. */
  readonly near?: string | undefined;
  /** How to fix the problem. */
  readonly hint?: string | undefined;
}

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
