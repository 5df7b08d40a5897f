import assert from 'node:assert/strict';
import type { RunResult } from '../../../../src/results/check/result.ts';
import { ChaosError } from '../../../../src/base/errors/chaos-error.ts';
import { findFailedCheck } from '../../../../src/search/why/failed-check.ts';

describe('the check to explain', () => {
  it('counts expected failures separately from failed checks', () => {
    const checks = Object.entries({ a: 'fail', b: 'known', c: 'fail', d: 'pass' }).map(([name, outcome]) => ({
      name,
      outcome,
    }));
    assert.throws(
      () => findFailedCheck({ checks } as unknown as RunResult, undefined),
      (error) => {
        assert.ok(error instanceof ChaosError);
        assert.equal(
          error.message,
          'this run has 2 failed checks and 1 expected failure; specify which check to explain',
        );
        assert.equal(error.hint, 'failed checks: "a", "c"; expected failures: "b"');
        return true;
      },
    );
  });
});
