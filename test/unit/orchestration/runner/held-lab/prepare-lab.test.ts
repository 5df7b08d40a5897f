import assert from 'node:assert/strict';
import { REAL_CLOCK_REASON } from '../../../../../src/experiment/kernel/choose-kernel.ts';
import { withLabClockReason } from '../../../../../src/orchestration/runner/held-lab/prepare-lab.ts';

describe('the kernel choice of chaos lab up', () => {
  it('does not name --clock, and keeps the reason for the kernel', () => {
    const choice = { kernel: 'embedded', clock: 'real', why: `the host kernel has no veth; ${REAL_CLOCK_REASON}` };
    assert.equal(
      withLabClockReason(choice).why,
      'the host kernel has no veth; an interactive lab does not skip idle time',
    );
  });
});
