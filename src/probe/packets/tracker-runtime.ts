import { setTimeout as wait } from 'node:timers/promises';
import type { WatchContext } from '../../observe/watch.ts';
import type { PacketTrackerSink, PacketTracker } from './packet-tracker.ts';

const POLL_INTERVAL_MS = 50;
/** An upper bound on how long a sent packet takes to reach the tracker. Reports normally arrive every half second. */
const MAX_REPORT_DELAY_NS = 1_000_000_000;

/**
 * Waits until the outcome of every packet sent before `toNs` is known. This takes at most one timeout plus the report
 * delay.
 */
export async function waitUntilDecided(
  tracker: Pick<PacketTracker, 'isDecidedTo' | 'timeoutNs'>,
  toNs: number,
  { linkNamespace, signal }: Pick<WatchContext, 'linkNamespace' | 'signal'>,
  extraDelayNs = 0,
): Promise<void> {
  const deadlineNs = toNs + tracker.timeoutNs + MAX_REPORT_DELAY_NS + extraDelayNs;
  while (!tracker.isDecidedTo(toNs) && linkNamespace.now() < deadlineNs)
    await wait(POLL_INTERVAL_MS, undefined, { signal });
}

/**
 * Returns a sink that publishes a tracker's results as probe signals and events. `delayName` is 'rtt', 'delay' or
 * 'latency'.
 */
export function createTrackerSink(context: WatchContext, delayName: string): PacketTrackerSink {
  const { id, set } = context;
  return {
    onOkChange: (value, sentNs, knownNs) => set(`${id}.ok`, value, knownNs, sentNs),
    onAnsweredChange: (value, sentNs, knownNs) => set(`${id}.answered`, value, knownNs, sentNs),
    onBucketDecided(bucket, knownNs) {
      const { sent, received, unknown, delayMeanNs, delayMaxNs, endNs } = bucket;
      const isKnown = sent > 0 && unknown === undefined;
      set(`${id}.loss`, isKnown ? (sent - received) / sent : null, knownNs, endNs);
      set(`${id}.${delayName}`, isKnown ? delayMeanNs : null, knownNs, endNs);
      set(`${id}.${delayName}-max`, isKnown ? delayMaxNs : null, knownNs, endNs);
    },
    onBucketClosed(bucket, knownNs, samples) {
      const { startNs, sent, received, late, delayMinNs, delayMeanNs, delayMaxNs } = bucket;
      const counts = { since: startNs, sent, received, late };
      const delays = { delayMinNs, delayMeanNs, delayMaxNs };
      context.emit(knownNs, { type: 'probe', probe: id, ...counts, ...delays, ...samples });
    },
  };
}
