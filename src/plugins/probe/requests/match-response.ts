import { getExactTail, getTrimmedTail, type RequestFailure } from './failure.ts';
import { getSearch } from './search-pattern.ts';

/** The `http` and `tcp` probes match at most this much of a response. */
export const MAX_RESPONSE_BYTES = 8 * 2 ** 20;

/** Checks a complete response against the probe's `expect` pattern. Returns null if it matches. */
export function checkResponse(response: string, pattern: string | undefined): RequestFailure | null {
  if (pattern === undefined || getSearch(pattern).matches(response)) return null;
  return { problem: 'answer', detail: `no match for /${pattern}/`, output: getExactTail(response) };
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
  const end = getSearch(pattern).findEnd(prefix);
  if (end !== undefined && end < prefix.length) return null;
  const limit = `${limitBytes / 2 ** 20} MiB`;
  return {
    problem: 'truncated',
    detail: `the response was truncated at ${limit}, and that part does not show whether /${pattern}/ matches`,
    output: getTrimmedTail(prefix),
  };
}
