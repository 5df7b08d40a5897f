import assert from 'node:assert/strict';
import {
  computeCriticalT,
  computeMeanInterval,
  computeWilsonInterval,
} from '../../../../../src/results/report/curves/confidence-intervals.ts';

function assertClose(actual: number, expected: number, tolerance = 1e-9) {
  assert.ok(Math.abs(actual - expected) <= tolerance, `${actual} instead of ${expected}`);
}

// The expected values are from scipy 1.17.1.
describe('confidence intervals', () => {
  it('matches scipy.stats.t.ppf(0.975, df)', () => {
    for (const [degreesOfFreedom, expected] of [
      [1, 12.706204736174694],
      [2, 4.302652729749462],
      [3, 3.1824463052837078],
      [4, 2.7764451051977934],
      [5, 2.5705818356363146],
      [9, 2.262157162798205],
      [29, 2.045229642132703],
      [30, 2.0422724563012378],
      [100, 1.9839715185235518],
      [999, 1.9623414611334493],
      [99_999, 1.9599877077718442],
    ]) {
      assertClose(computeCriticalT(degreesOfFreedom), expected);
    }
  });

  it('matches scipy.stats.ttest_1samp(values, 0).confidence_interval()', () => {
    for (const [values, low, high] of [
      [[1, 2], -4.853102368087347, 7.853102368087347],
      [[75.53, 71.2, 80.04, 69.9, 77.7], 69.55715764328863, 80.19084235671139],
      [[-3, 0.5, 2, -8, 1, 1, 4], -4.02473530811246, 3.3104495938267453],
      [[0, 0, 0, 0, 3], -1.065867063118676, 2.265867063118676],
    ]) {
      assertClose(computeMeanInterval(values).low, low);
      assertClose(computeMeanInterval(values).high, high);
    }
  });

  it('keeps its precision for large values with a small spread', () => {
    assertClose(computeMeanInterval([1e9 + 1, 1e9 + 2, 1e9 + 4]).low, 999999998.5387503, 1e-6);
  });

  it("matches scipy.stats.binomtest(k, n).proportion_ci(method='wilson')", () => {
    for (const [successes, trials, low, high] of [
      [0, 5, 0, 0.43448246478317476],
      [5, 5, 0.5655175352168251, 1],
      [1, 2, 0.09453120573423074, 0.9054687942657693],
      [3, 10, 0.10779126740630102, 0.6032218525388546],
      [1, 1000, 0.00017654637062607809, 0.0056425585979579355],
      [81, 263, 0.2552885198782742, 0.36620957698280004],
    ]) {
      assertClose(computeWilsonInterval(successes, trials).low, low);
      assertClose(computeWilsonInterval(successes, trials).high, high);
    }
  });
});
