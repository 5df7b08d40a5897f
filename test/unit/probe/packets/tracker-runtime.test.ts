import assert from 'node:assert/strict';
import { waitUntilDecided } from '../../../../src/probe/packets/tracker-runtime.ts';

describe('waitUntilDecided', () => {
  const S = 1e9;
  /** Every read of the clock advances it by one second. */
  const createContext = () => {
    let now = 10 * S;
    return {
      linkNamespace: { now: () => (now += S) },
      signal: new AbortController().signal,
      peekNow: () => now,
    };
  };

  it('waits for packets in flight', async () => {
    const context = createContext();
    const isDecidedTo = (): boolean => context.peekNow() >= 12 * S;
    await waitUntilDecided({ isDecidedTo, timeoutNs: 2 * S }, 10 * S, context);
    assert.equal(context.peekNow(), 12 * S);
  });

  it('gives up when no packet can arrive any more', async () => {
    const context = createContext();
    await waitUntilDecided({ isDecidedTo: () => false, timeoutNs: 2 * S }, 10 * S, context);
    assert.equal(context.peekNow(), 13 * S);
  });
});
