import { strict as assert } from 'node:assert';
import { BuildPace } from '../../../src/kernel/build-pace.ts';

const MINUTE_MS = 60_000;

/** A build whose share costs `costMs` of CPU in all, at so many processors' worth a minute; what it says at each minute. */
function estimates(costMs: number, processors: readonly number[]): readonly number[] {
  const pace = new BuildPace();
  let cpuMs = 5000;
  const said: number[] = [];
  processors.forEach((speed, minute) => {
    for (let second = 0; second < 60; second++) {
      pace.add({
        atMs: minute * MINUTE_MS + second * 1000,
        cpuMs,
        share: (cpuMs - 5000) / costMs,
      });
      cpuMs += speed * 1000;
    }
    said.push((pace.leftMs ?? NaN) / MINUTE_MS);
  });
  return said;
}

describe('BuildTimeEstimator', () => {
  it('estimates the remaining time at a constant speed', () => {
    const said = estimates(20 * MINUTE_MS, [2, 2, 2, 2, 2]);
    said.forEach((left, minute) => assert(Math.abs(left - (9 - minute)) < 0.1, String(said)));
  });

  it('adapts within a minute when the machine load changes', () => {
    const said = estimates(20 * MINUTE_MS, [2, 2, 1, 1, 2, 2]);
    // 20 minutes of CPU: after 2, 2, 1, 1, 2 and 2 of them are left
    [9, 8, 15, 14, 6, 5].forEach((left, i) =>
      assert(Math.abs((said[i] ?? NaN) - left) < 0.5, String(said)),
    );
  });

  it('ignores progress inherited from a killed build', () => {
    const pace = new BuildPace();
    for (let second = 0; second <= 60; second++) {
      pace.add({ atMs: second * 1000, cpuMs: second * 2000, share: 0.5 + second / 600 });
    }
    // a tenth took a minute
    assert(Math.abs((pace.leftMs ?? NaN) - 4 * MINUTE_MS) < 1);
  });

  it('has no estimate without enough data', () => {
    const pace = new BuildPace();
    assert.equal(pace.leftMs, undefined);
    pace.add({ atMs: 0, cpuMs: 0, share: 0 });
    pace.add({ atMs: 1000, cpuMs: 2000, share: 0.001 });
    assert.equal(pace.leftMs, undefined);
    // it is stopped
    const stopped = new BuildPace();
    for (const atMs of [0, 1000]) stopped.add({ atMs, cpuMs: 5000, share: atMs / 10_000 });
    assert.equal(stopped.leftMs, undefined);
  });
});
