import assert from 'node:assert/strict';
import { computeExceedancePValue } from '../../../../src/results/history/statistics/exceedance.ts';

describe('computeExceedancePValue', () => {
  it('has the p-values of scipy.stats.hypergeom.pmf(k, n + m, n, k)', () => {
    for (const [k, n, m, expected] of [
      [7, 7, 7, 0.0002913752913752914],
      [12, 24, 24, 3.8814595723153436e-5],
      [3, 9, 5, 0.23076923076923078],
    ]) {
      assert.ok(Math.abs(computeExceedancePValue(k, n, m) / expected - 1) < 1e-9);
    }
  });

  it('is exactly 0.05 for 3 of 3 against none of 3', () => {
    assert.equal(computeExceedancePValue(3, 3, 3), 0.05);
  });

  it('agrees with integer arithmetic on p <= 0.05 for up to 100 runs on each side', () => {
    for (let count = 1; count <= 100; count++) {
      let [extremeOrders, allOrders] = [1n, 1n];
      for (let exceeding = 1; exceeding <= count; exceeding++) {
        extremeOrders *= BigInt(count - exceeding + 1);
        allOrders *= BigInt(2 * count - exceeding + 1);
        const isSignificant = computeExceedancePValue(exceeding, count, count) <= 0.05;
        assert.equal(isSignificant, 20n * extremeOrders <= allOrders, `${exceeding} of ${count}`);
      }
    }
  });
});
