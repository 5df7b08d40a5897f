/**
 * The time that a signal's value describes. A signal that declares none shows the state at its last sample.
 * - answered, problem: the result of the request that was sent at that time.
 * - ok: the requests in the trailing window of the probe's `ok` key.
 * - loss, mean-latency, max-latency: the requests that were sent in the previous second.
 * - per-second: any other summary of the previous second.
 * - rate: the period of one resolution that starts at that time.
 * - total: the whole run. It is computed at the end, and dated back to the start.
 * - dated-total: the same, but dated back to the first item that it counts.
 * - outage: the whole length of the outage in progress.
 */
export type TimingKind =
  | ('answered' | 'problem' | 'ok')
  | ('loss' | 'mean-latency' | 'max-latency' | 'per-second' | 'rate')
  | ('total' | 'dated-total' | 'outage');

/** A total is computed at the end of the run, so it has no earlier values. */
export function isTotal(kind: TimingKind | undefined): boolean {
  return kind === 'total' || kind === 'dated-total';
}

export function isLatency(kind: TimingKind | undefined): boolean {
  return kind === 'mean-latency' || kind === 'max-latency';
}

export function summarizesRequests(kind: TimingKind | undefined): boolean {
  return kind === 'loss' || isLatency(kind);
}

/** A summary of requests is not an average if its probe sends at most one request a second. */
export function isAverageKind(kind: TimingKind | undefined, requestIntervalNs: number): boolean {
  return summarizesRequests(kind) ? requestIntervalNs < 1e9 : kind === 'per-second' || kind === 'rate';
}
