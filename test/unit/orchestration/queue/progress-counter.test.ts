import assert from 'node:assert/strict';
import { ProgressCounter } from '../../../../src/orchestration/queue/client/progress-counter.ts';

describe('ProgressCounter', () => {
  it('estimates the time left from the recent runs, without those that were reused', () => {
    let nowMs = 0;
    const counter = Object.assign(new ProgressCounter(() => nowMs), { total: 1000 });
    const add = (count: number, intervalMs: number, isReused = false, outcome = 'pass') => {
      for (let i = 0; i < count; i++) {
        nowMs += intervalMs;
        counter.add({ type: 'finished', isReused, report: { verdict: { outcome } } });
      }
    };
    add(500, 0, true);
    assert.equal(counter.read().remainingMs, null);
    add(100, 10_000, false, 'fail');
    add(200, 1000);
    const expected = {
      total: 1000,
      done: 800,
      notPassed: 100,
      elapsedMs: 1_200_000,
      runsPerHour: 3600,
      remainingMs: 200_000,
    };
    assert.deepEqual(counter.read(), expected);
  });
});
