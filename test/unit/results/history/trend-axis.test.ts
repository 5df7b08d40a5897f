import assert from 'node:assert/strict';
import { computeAxisTicks } from '../../../../src/results/report/axis-ticks.ts';
import { formatMeasure } from '../../../../src/base/text/format.ts';

describe('the y axis of a trend', () => {
  it('has round values', () => {
    assert.deepEqual(computeAxisTicks(12.1, 42.1), [0, 20, 40, 60]);
    assert.deepEqual(computeAxisTicks(-3, 4), [-5, 0, 5]);
  });

  it('has one value for a constant measure', () => {
    assert.deepEqual(computeAxisTicks(0, 0), [0]);
  });

  it('covers all values with two to four distinct labels', () => {
    for (const min of [0, 0.0004, 0.39, 1, 42, 181, 1430]) {
      for (const max of [1e-3, 0.1, 7, 900].map((range) => min + range)) {
        const ticks = computeAxisTicks(min, max);
        const labels = new Set(ticks.map((value) => formatMeasure({ value, unit: 's' })));
        assert.ok(ticks[0] <= min + 1e-9 && ticks[ticks.length - 1] >= max - 1e-9, String(ticks));
        assert.ok(labels.size === ticks.length && labels.size >= 2 && labels.size <= 4, String(ticks));
      }
    }
  });
});
