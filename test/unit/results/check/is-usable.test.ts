import assert from 'node:assert/strict';
import { isUsable } from '../../../../src/results/check/is-usable.ts';

describe('a stored run in a comparison', () => {
  const listUsableOutcomes = (isAsAsked) =>
    ['pass', 'fail', 'not-clean', 'inconclusive', 'unfinished'].filter((outcome) =>
      isUsable({ outcome, isAsAsked }, 'comparison'),
    );

  it('counts if it went as configured and its checks were decided', () => {
    assert.deepEqual(listUsableOutcomes(true), ['pass', 'fail', 'not-clean']);
  });

  it('counts only as a failure if it did not go as configured', () => {
    assert.deepEqual(listUsableOutcomes(false), ['fail']);
  });
});
