/** The category of a {@link ChaosError}. docs/reference/errors.md describes each code, and a test keeps the two in sync. */
export type ErrorCode =
  | 'usage' // the command line is invalid
  | 'invalid' // a scenario, lab or topology file has one or more problems
  | 'not-found' // a named file, run, lab or node does not exist
  | 'not-yet' // the input is valid, but this version cannot execute it
  | 'cannot-run-here' // the machine lacks something that the run needs
  | 'lab-failed' // the lab failed to start
  | 'stalled' // lab time stopped advancing
  | 'interrupted' // Ctrl-C or SIGTERM
  | 'bug'; // an internal error

/** A location in an input file. */
export interface SourcePosition {
  readonly file: string;
  /** 1-based */
  readonly line: number;
  /** 1-based */
  readonly column: number;
}

/** One error in an input file, such as a scenario or a lab. */
export interface Problem {
  readonly position: SourcePosition;
  /** Describes the error. */
  readonly message: string;
  /** Describes the valid values. */
  readonly expected?: string;
  /** The most similar existing name, if the error looks like a typo. */
  readonly near?: string;
  /** How to fix the error. */
  readonly hint?: string;
}

export interface ChaosErrorDetails {
  readonly hint?: string | undefined;
  readonly problems?: readonly Problem[] | undefined;
  readonly cause?: unknown;
}

/** The class of all operational errors. Violated invariants throw assertion errors instead. */
export class ChaosError extends Error {
  readonly code: ErrorCode;
  /** How to fix the error, if known. */
  readonly hint: string | undefined;
  /** The individual errors in an input file. Empty for other errors. */
  readonly problems: readonly Problem[];

  constructor(code: ErrorCode, message: string, details: ChaosErrorDetails = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.name = 'ChaosError';
    this.code = code;
    this.hint = details.hint;
    this.problems = details.problems ?? [];
  }
}

/** Formats a problem as `file:line:column: message`, followed by lines for the expected value, a similar name and the hint. */
export function formatProblem(problem: Problem): string {
  const { file, line, column } = problem.position;
  const lines = [`${file}:${line}:${column}: ${problem.message}`];
  if (problem.expected !== undefined) {
    lines.push(`  expected: ${problem.expected.replaceAll('\n', '\n            ')}`);
  }
  if (problem.near !== undefined) lines.push(`  did you mean: ${problem.near}?`);
  if (problem.hint !== undefined) lines.push(`  hint: ${problem.hint}`);
  return lines.join('\n');
}

/** The same error for whoever shows its message alone: with all problems and the hint in it. */
export function withFullMessage({ code, message, hint, problems, cause }: ChaosError): ChaosError {
  const lines = [...problems.map(formatProblem), ...(hint === undefined ? [] : [`hint: ${hint}`])];
  return new ChaosError(code, [message, ...lines].join('\n'), { hint, problems, cause });
}

/** What an error says; of anything else that was thrown, its text. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** What moves the cursor, colours what follows, ends a text or turns its direction round. */
const CONTROL_CHARACTERS =
  /[\0-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;

/** A text of users as every printer shows it: a replacement character for what would steer. Line feeds and tabs stay. */
export function replaceControlCharacters(text: string): string {
  return text.replaceAll(CONTROL_CHARACTERS, '\ufffd');
}

/** JSON with a line feed at its end, in which the same characters are escaped, so that data stays what it is. */
export function toSafeJson(value: unknown): string {
  const escape = (c: string): string => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `${JSON.stringify(value, null, 2).replaceAll(CONTROL_CHARACTERS, escape)}\n`;
}
