import { exactTail, outputTail, type RequestFailure } from './failure.ts';

/** The `http` and `tcp` probes match at most this much of a response. */
export const MAX_RESPONSE_BYTES = 8 * 2 ** 20;

export function matchesExpected(response: string, expected: string | undefined): boolean {
  return expected === undefined || new RegExp(expected, 'u').test(response);
}

/** Compares a complete response with `expect`. Returns null if it matches. */
export function matchResponse(
  response: string,
  expected: string | undefined,
): RequestFailure | null {
  if (matchesExpected(response, expected)) return null;
  return {
    problem: 'answer',
    detail: `no match for /${expected ?? ''}/`,
    output: exactTail(response),
  };
}

/**
 * Compares the first `limitBytes` of a longer response with `expect`. Returns null only if the rest cannot undo the match.
 * The rest can undo a match that touches the cut (`$`, `\b`) or uses a lookahead.
 */
export function matchTruncated(
  start: string,
  expected: string | undefined,
  limitBytes: number,
): RequestFailure | null {
  if (expected === undefined) return null;
  const match = /\(\?[=!]/.test(expected) ? null : new RegExp(expected, 'u').exec(start);
  if (match !== null && match.index + match[0].length < start.length) return null;
  const limit = `${limitBytes / 2 ** 20} MiB`;
  return {
    problem: 'truncated',
    detail: `the response was truncated at ${limit}, and that part does not show whether /${expected}/ matches`,
    output: outputTail(start),
  };
}
