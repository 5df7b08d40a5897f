import { getExactTail, getTrimmedTail, type RequestFailure } from './failure.ts';
import { findMatchEnd } from './search-pattern.ts';

/** The `http` and `tcp` probes match at most this much of a response. */
export const MAX_RESPONSE_BYTES = 8 * 2 ** 20;

/** Returns the end of the first match, undefined if there is none, or a failure if the search cannot tell. */
export function searchResponse(response: string, pattern: string): number | undefined | RequestFailure {
  try {
    return findMatchEnd(pattern, response);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const detail = `/${pattern}/ cannot be evaluated, because ${error.message}. Simplify the pattern`;
    return { problem: 'not-understood', detail, output: getExactTail(response) };
  }
}

/** Checks a complete response against the probe's `expect` pattern. Returns null if it matches. */
export function checkResponse(response: string, pattern: string | undefined): RequestFailure | null {
  if (pattern === undefined) return null;
  const end = searchResponse(response, pattern);
  if (typeof end === 'number') return null;
  return end ?? { problem: 'answer', detail: `no match for /${pattern}/`, output: getExactTail(response) };
}

/**
 * Checks the first `limitBytes` of a longer response against the probe's `expect` pattern. Returns null only if the
 * complete response is certain to match too. That is not certain if the pattern has a lookahead, or if the match
 * reaches the end of the prefix (as with `$` or `\b`).
 */
export function checkTruncatedResponse(
  prefix: string,
  pattern: string | undefined,
  limitBytes: number,
): RequestFailure | null {
  if (pattern === undefined) return null;
  const end = /\(\?[=!]/.test(pattern) ? undefined : searchResponse(prefix, pattern);
  if (typeof end === 'object') return end;
  if (end !== undefined && end < prefix.length) return null;
  const limit = `${limitBytes / 2 ** 20} MiB`;
  return {
    problem: 'truncated',
    detail: `the response was truncated at ${limit}, and that part does not show whether /${pattern}/ matches`,
    output: getTrimmedTail(prefix),
  };
}
