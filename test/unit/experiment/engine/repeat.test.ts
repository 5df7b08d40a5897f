import assert from 'node:assert/strict';
import { mock } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { repeat } from '../../../../src/experiment/engine/repeat.ts';

const MS = 1e6;

describe('repeat', () => {
  beforeEach(() => {
    mock.timers.enable({ apis: ['setTimeout'] });
  });
  afterEach(() => {
    mock.timers.reset();
  });

  /** Returns the call times within one second, with timers that are `aheadMs` ahead of the lab clock. */
  async function callsMs(aheadMs: number, bodyMs = 0): Promise<readonly number[]> {
    let timerMs = 0;
    let extraMs = 0;
    const linkNamespace = { now: () => (timerMs + extraMs - aheadMs) * MS };
    const calls: number[] = [];
    const abortController = new AbortController();
    repeat({
      linkNamespace,
      signal: abortController.signal,
      periodNs: 100 * MS,
      firstNs: 100 * MS,
      body: () => {
        calls.push(Math.round(linkNamespace.now() / MS));
        extraMs += bodyMs;
      },
      onFailure: assert.fail,
    });
    while (timerMs + extraMs < 1000) {
      timerMs += 1;
      mock.timers.tick(1);
      await setImmediate();
    }
    abortController.abort();
    return calls;
  }

  it('calls once per period, even if timers fire early', async () => {
    for (const aheadMs of [0, 0.4, -0.4]) {
      const calls = await callsMs(aheadMs);
      assert.equal(calls.length, 10, `${aheadMs} ms: ${calls.join(' ')}`);
    }
  });

  it('skips the periods that a slow call missed', async () => {
    assert.deepEqual(await callsMs(0, 250), [100, 400, 700, 1000]);
  });
});
