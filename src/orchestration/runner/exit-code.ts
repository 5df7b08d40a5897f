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

export function exitCodeForError(code: ErrorCode): number {
  switch (code) {
    case 'usage':
    case 'invalid':
    case 'not-found':
      return EXIT.usage;
    case 'not-yet':
    case 'cannot-run-here':
      return EXIT.cannotRunHere;
    case 'lab-failed':
    case 'stalled':
      return EXIT.inconclusive;
    case 'interrupted':
      return EXIT.interrupted;
    case 'bug':
      return EXIT.bug;
    default:
      return code satisfies never;
  }
}

export function exitCodeForOutcome(outcome: Outcome, options: { readonly allowInconclusive: boolean }): number {
  switch (outcome) {
    case 'pass':
      return EXIT.pass;
    case 'fail':
      return EXIT.fail;
    case 'inconclusive':
      return options.allowInconclusive ? EXIT.pass : EXIT.inconclusive;
    case 'not-clean':
      return EXIT.notClean;
    default:
      return outcome satisfies never;
  }
}
