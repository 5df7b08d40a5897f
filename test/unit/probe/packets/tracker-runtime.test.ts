import assert from 'node:assert/strict';
import { waitUntilDecided } from '../../../../src/probe/packets/tracker-runtime.ts';

describe('waitUntilDecided', () => {
  const S = 1e9;
  /** Every read of the clock advances it by one second. */
  const clock = () => {
    let now = 10 * S;
    return {
      linkNamespace: { now: () => (now += S) },
      signal: new AbortController().signal,
      at: () => now,
    };
  };

  it('waits for packets in flight', async () => {
    const context = clock();
    const isDecidedTo = (): boolean => context.at() >= 12 * S;
    await waitUntilDecided({ isDecidedTo, timeoutNs: 2 * S }, 10 * S, context);
    assert.equal(context.at(), 12 * S);
  });

  it('gives up when no packet can arrive any more', async () => {
    const context = clock();
    await waitUntilDecided({ isDecidedTo: () => false, timeoutNs: 2 * S }, 10 * S, context);
    assert.equal(context.at(), 13 * S);
  });
});
