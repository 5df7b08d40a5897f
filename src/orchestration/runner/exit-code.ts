import type { Outcome } from '../../results/check/result.ts';
import type { ErrorCode } from '../../base/errors/chaos-error.ts';

/** The exit codes, documented in docs/reference/errors.md. 64, 69 and 70 come from sysexits.h. */
export const EXIT = {
  pass: 0,
  fail: 1,
  inconclusive: 2,
  notClean: 3,
  usage: 64,
  cannotRunHere: 69,
  bug: 70,
  interrupted: 130,
  terminated: 143,
} as const;

const MOST_SEVERE_FIRST: readonly number[] = [
  EXIT.interrupted,
  EXIT.terminated,
  EXIT.bug,
  EXIT.usage,
  EXIT.notClean,
  EXIT.fail,
  EXIT.inconclusive,
  EXIT.cannotRunHere,
  EXIT.pass,
];

/** Returns the most severe exit code. An empty list is a usage error, because no scenario matched. */
export function combineExitCodes(codes: readonly number[]): number {
  const mostSevere = MOST_SEVERE_FIRST.find((code) => codes.includes(code));
  if (mostSevere !== undefined) return mostSevere;
  return codes.length === 0 ? EXIT.usage : EXIT.bug;
}

const EXIT_BY_ERROR_CODE: Readonly<Record<ErrorCode, number>> = {
  usage: EXIT.usage,
  invalid: EXIT.usage,
  'not-found': EXIT.usage,
  'not-yet': EXIT.cannotRunHere,
  'cannot-run-here': EXIT.cannotRunHere,
  'lab-failed': EXIT.inconclusive,
  stalled: EXIT.inconclusive,
  interrupted: EXIT.interrupted,
  bug: EXIT.bug,
};

export function exitCodeForError(code: ErrorCode): number {
  return EXIT_BY_ERROR_CODE[code];
}

export function exitCodeForOutcome(outcome: Outcome, options: { readonly allowInconclusive: boolean }): number {
  const inconclusive = options.allowInconclusive ? EXIT.pass : EXIT.inconclusive;
  return { pass: EXIT.pass, fail: EXIT.fail, inconclusive, 'not-clean': EXIT.notClean }[outcome];
}
