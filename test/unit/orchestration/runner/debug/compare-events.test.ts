import { strict as assert } from 'node:assert';
import { compareEvents } from '../../../../../src/orchestration/runner/debug/compare-events.ts';

const signal = (t, value) => ({ t, type: 'signal', signal: 'ping.ok', value });
const stored = [signal(-5, false), signal(10, true), signal(20, false)];

describe('comparing a replay with its stored run', () => {
  it('ignores events at or after the stop time', () => {
    const replayed = [...stored.slice(0, 2), { t: 15, type: 'paused' }];
    assert.deepEqual(compareEvents(stored, replayed, 15), { equalCount: 2 });
  });

  it('finds the first event that differs', () => {
    assert.deepEqual(compareEvents(stored, [stored[0], signal(9, true)], 15), {
      equalCount: 1,
      difference: { atNs: 9, stored: stored[1], replayed: signal(9, true) },
    });
  });

  it('counts a missing or an extra event as a difference', () => {
    assert.equal(compareEvents(stored, stored.slice(0, 1), 15).difference.atNs, 10);
    assert.equal(compareEvents(stored.slice(0, 1), stored, 15).difference.atNs, 10);
  });
});
