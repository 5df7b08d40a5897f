/**
 * The category of a {@link ChaosError}. docs/reference/errors.md describes each code, and a test keeps the two in sync.
 */
export type ErrorCode = (typeof ERROR_CODES)[number];

export const ERROR_CODES = [
  'usage', // The command line is invalid.
  'invalid', // A scenario, lab or topology file has one or more problems.
  'not-found', // A named file, run, lab or node does not exist.
  'not-yet', // Only earlier versions report this code, for a feature that they did not implement.
  'cannot-run-here', // The machine lacks something that the run needs.
  'lab-failed', // The lab failed to start.
  'stalled', // Lab time stopped advancing.
  'interrupted', // Ctrl-C or SIGTERM.
  'bug', // An internal error.
] as const;

/** A location in an input file. */
export interface SourcePosition {
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** Starts at 1. */
  readonly column: number;
}

/** One error in an input file, such as a scenario or a lab. */
export interface Problem {
  readonly position: SourcePosition;
  /** Describes the error. */
  readonly message: string;
  /** The message without the name of its step, for a caller that has generated the scenario. */
  readonly reason?: string;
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

/** Returns a copy whose message includes all problems and the hint, for callers that only show the message. */
export function withFullMessage({ code, message, hint, problems, cause }: ChaosError): ChaosError {
  const lines = [...problems.map(formatProblem), ...(hint === undefined ? [] : [`hint: ${hint}`])];
  return new ChaosError(code, [message, ...lines].join('\n'), { hint, problems, cause });
}

/** Returns the message of an error, or any other thrown value as a string. */
export function errorMessage(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Returns the `code` of a thrown value, such as 'ENOENT', or undefined if it has none. */
export function errorCode(error: unknown): string | undefined {
  const code = (error as { readonly code?: unknown } | null | undefined)?.code;
  return typeof code === 'string' ? code : undefined;
}

/**
 * Matches control characters that are unsafe in a terminal: they can move the cursor, change colors or reverse the text
 * direction.
 */
const CONTROL_CHARACTERS = /[\0-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu;

/**
 * Makes user-provided text safe to print, by replacing control characters with U+FFFD. Line feeds and tabs are kept.
 */
export function replaceControlCharacters(text: string): string {
  return text.replaceAll(CONTROL_CHARACTERS, '\ufffd');
}

export function hasControlCharacters(text: string): boolean {
  return text.search(CONTROL_CHARACTERS) !== -1;
}

/**
 * Returns indented JSON with a final line feed. Control characters are escaped, so the text is safe to print and the
 * data is unchanged.
 */
export function toSafeJson(value: unknown): string {
  const escape = (c: string): string => `\\u${c.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return `${JSON.stringify(value, null, 2).replaceAll(CONTROL_CHARACTERS, escape)}\n`;
}
