import { strict as assert } from 'node:assert';
import { BuildTimeEstimator } from '../../../../src/experiment/kernel/build/build-estimator.ts';

const MINUTE_MS = 60_000;

/**
 * Simulates a build that needs `costMs` of CPU time, with the given number of processors in each minute. Returns the
 * estimate after each minute.
 */
function simulateEstimates(costMs: number, processors: readonly number[]): readonly number[] {
  const estimator = new BuildTimeEstimator();
  let cpuMs = 5000;
  const estimatesMin: number[] = [];
  processors.forEach((speed, minute) => {
    for (let second = 0; second < 60; second++) {
      estimator.add({
        atMs: minute * MINUTE_MS + second * 1000,
        cpuMs,
        fraction: (cpuMs - 5000) / costMs,
      });
      cpuMs += speed * 1000;
    }
    estimatesMin.push((estimator.remainingMs ?? NaN) / MINUTE_MS);
  });
  return estimatesMin;
}

describe('BuildTimeEstimator', () => {
  it('estimates the remaining time at a constant speed', () => {
    const estimatesMin = simulateEstimates(20 * MINUTE_MS, [2, 2, 2, 2, 2]);
    estimatesMin.forEach((estimateMin, minute) =>
      assert(Math.abs(estimateMin - (9 - minute)) < 0.1, String(estimatesMin)),
    );
  });

  it('adapts within a minute when the machine load changes', () => {
    const estimatesMin = simulateEstimates(20 * MINUTE_MS, [2, 2, 1, 1, 2, 2]);
    // The build needs 20 CPU minutes. These are the minutes left after each simulated minute.
    [9, 8, 15, 14, 6, 5].forEach((expectedMin, i) =>
      assert(Math.abs((estimatesMin[i] ?? NaN) - expectedMin) < 0.5, String(estimatesMin)),
    );
  });

  it('ignores progress inherited from a killed build', () => {
    const estimator = new BuildTimeEstimator();
    for (let second = 0; second <= 60; second++) {
      estimator.add({ atMs: second * 1000, cpuMs: second * 2000, fraction: 0.5 + second / 600 });
    }
    // A tenth of the work took one minute.
    assert(Math.abs((estimator.remainingMs ?? NaN) - 4 * MINUTE_MS) < 1);
  });

  it('has no estimate without enough data', () => {
    const estimator = new BuildTimeEstimator();
    assert.equal(estimator.remainingMs, undefined);
    estimator.add({ atMs: 0, cpuMs: 0, fraction: 0 });
    estimator.add({ atMs: 1000, cpuMs: 2000, fraction: 0.001 });
    assert.equal(estimator.remainingMs, undefined);
    // A stopped build uses no CPU time.
    const stopped = new BuildTimeEstimator();
    for (const atMs of [0, 1000]) stopped.add({ atMs, cpuMs: 5000, fraction: atMs / 10_000 });
    assert.equal(stopped.remainingMs, undefined);
  });
});
