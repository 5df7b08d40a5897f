import assert from 'node:assert/strict';
import { findSetupFailures } from '../../../src/check/validity/setup-failures.ts';

describe('findSetupFailures', () => {
  it('counts a failure in any boot until the observation ends', () => {
    const failure = (t, key) => ({ t, type: 'notice', node: 'r1', key, message: `at ${t}` });
    const events = [failure(-1, 'exec'), failure(5, 'sysctl'), { t: 9, type: 'settled' }, failure(10, 'exec')];
    assert.deepEqual(findSetupFailures(events), ['r1: at -1', 'r1 (after a restart): at 5']);
  });

  it('counts a harmless error if it may have skipped the commands after &&', () => {
    const notice = (command) => ({
      t: -1,
      type: 'notice',
      key: 'exec',
      message: `${command}: exit code 2: File exists`,
    });
    const lines = ['ip a add 10.0.0.1/24 dev eth1', 'ip route del 10.9.0.0/24'];
    assert.deepEqual(findSetupFailures(lines.map(notice)), []);
    assert.equal(findSetupFailures(lines.map((line) => notice(`sh -c ${line} && ip link del eth2`))).length, 2);
  });
});
