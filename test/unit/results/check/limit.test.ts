import assert from 'node:assert/strict';
import { atMost, decideLimit } from '../../../../src/results/check/limit.ts';

/** Returns the outcome for each upper limit on a value with one widening. */
function decideAll(value, widening, limits) {
  const estimates = new Map([['x', { value, widenings: [{ doubt: { type: 'unseen' }, ...widening }] }]]);
  return limits.map((limit) => decideLimit(estimates, atMost({ x: limit })).outcome);
}

describe('a widening', () => {
  it('prevents a pass but not a failure with isPassOnly', () => {
    assert.deepEqual(decideAll(3, { to: null, isPassOnly: true }, [5, 2]), ['inconclusive', 'fail']);
    assert.deepEqual(decideAll(3, { to: null }, [5, 2]), ['inconclusive', 'inconclusive']);
  });

  it('does not count for a limit without a margin with isUnsampled', () => {
    assert.deepEqual(decideAll(0, { to: 100, isUnsampled: true }, [0, 50, 100]), ['pass', 'inconclusive', 'pass']);
    assert.deepEqual(decideAll(0, { to: 100 }, [0]), ['inconclusive']);
  });

  it('counts only for a limit that accepts the value of ifAccepted', () => {
    const widening = { to: Infinity, ifAccepted: { value: 9.9, subject: 'outage' } };
    assert.deepEqual(decideAll(2, widening, [5, 20]), ['pass', 'inconclusive']);
  });
});
