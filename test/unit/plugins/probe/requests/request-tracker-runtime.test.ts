import assert from 'node:assert/strict';
import type { PacketBucket } from '../../../../../src/plugins/probe/packets/packet-tracker.ts';
import { holdUntilNextRequest } from '../../../../../src/plugins/probe/requests/request-tracker-runtime.ts';

const S = 1e9;

/** Returns the seconds that are published, given the number of requests in each second. */
function publishedSeconds(perSecond: number, requests: readonly number[]): readonly number[] {
  const seconds: number[] = [];
  const ignore = (): void => undefined;
  const decided = ({ startNs }: PacketBucket): number => seconds.push(startNs / S);
  const sink = holdUntilNextRequest(
    { onOkChange: ignore, onAnsweredChange: ignore, onBucketClosed: ignore, onBucketDecided: decided },
    S / perSecond,
  );
  requests.forEach((sent, second) => {
    const delays = { delayMinNs: null, delayMeanNs: null, delayMaxNs: null };
    const counts = { sent, received: sent, late: 0 };
    sink.onBucketDecided({ startNs: second * S, endNs: (second + 1) * S, ...counts, ...delays }, 0);
  });
  return seconds;
}

describe('holdUntilNextRequest', () => {
  it('keeps the values of a second until the next request is due', () => {
    assert.deepEqual(publishedSeconds(0.3, [1, 0, 0, 1, 0, 0, 1, 0, 0, 0, 1]), [0, 3, 6, 10]);
  });

  it('publishes an empty second when a request was due but not sent', () => {
    assert.deepEqual(publishedSeconds(0.5, [1, 0, 0, 0, 1]), [0, 2, 3, 4]);
    assert.deepEqual(publishedSeconds(1, [1, 0, 1]), [0, 1, 2]);
  });
});
