import { MAX_SEND_DELAY_NS } from '../../../lab/wire/link-namespace.ts';

/**
 * Returns the time from which a probe failed to send, if its next packet or request was late. With the real clock, that
 * happens when chaos gets no CPU time. An outage in that time would go unnoticed.
 */
export function findSendGap(
  lastNs: number | undefined,
  nextNs: number,
  intervalNs: number = Infinity,
): number | undefined {
  const dueNs = (lastNs ?? Infinity) + intervalNs;
  return nextNs - dueNs > Math.max(intervalNs / 2, MAX_SEND_DELAY_NS) ? dueNs : undefined;
}
