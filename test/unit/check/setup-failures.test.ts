import assert from 'node:assert/strict';
import { findSetupFailures } from '../../../src/check/setup-failures.ts';

describe('findSetupFailures', () => {
  it('counts a failure in any boot until the observation ends', () => {
    const failure = (t, key) => ({ t, type: 'notice', node: 'r1', key, message: `at ${t}` });
    const events = [failure(-1, 'exec'), failure(5, 'sysctl'), { t: 9, type: 'settled' }, failure(10, 'exec')];
    assert.deepEqual(findSetupFailures(events), ['r1: at -1', 'r1 (after a restart): at 5']);
  });
});
