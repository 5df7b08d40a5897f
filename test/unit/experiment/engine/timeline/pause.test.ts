import assert from 'node:assert/strict';
import type { TimelineBoundary } from '../../../../../src/experiment/engine/timeline/boundaries.ts';
import { toPlannedNs, shiftByPause, toActualNs } from '../../../../../src/experiment/engine/timeline/pause.ts';

const boundary = (atNs: number): TimelineBoundary => ({
  atNs,
  effects: [],
  stepChanges: [],
  nodeChanges: [],
});
const times = (...boundaries: readonly (readonly TimelineBoundary[])[]): readonly number[] =>
  boundaries.flat().map(({ atNs }) => atNs);

describe('timeline pause', () => {
  it('blocks later items during the pause, and then delays them by its length', () => {
    const ongoing = { fromNs: 10, durationNs: null };
    assert.deepEqual(times(shiftByPause(boundary(9), ongoing), shiftByPause(boundary(10), ongoing)), [9]);
    const resumed = { fromNs: 10, durationNs: 5 };
    assert.deepEqual(times(shiftByPause(boundary(9), resumed), shiftByPause(boundary(10), resumed)), [9, 15]);
    assert.deepEqual(times(shiftByPause(boundary(10), null)), [10]);
  });

  it('converts actual times back to planned times', () => {
    const resumed = { fromNs: 10, durationNs: 5 };
    for (const atNs of [0, 9, 10, 11, 20]) {
      assert.equal(toPlannedNs(toActualNs(atNs, resumed), resumed), atNs);
    }
    assert.deepEqual([toPlannedNs(7, null), toActualNs(7, null)], [7, 7]);
  });
});
