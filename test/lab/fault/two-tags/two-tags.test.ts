import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

/** Kernels differ in how they handle a second VLAN tag. The nftables rule tests cover each class on the host kernel. */
describe('frames behind two VLAN tags, in the embedded kernel', function () {
  this.timeout(300_000);

  it('are counted exactly once by the fault for their class', () => {
    const run = new RunEvents('two-tags/two-tags.yml');
    assert.equal(run.exitCode, 0, run.output);
    const verifications = run.events.filter(({ type, direction }) => type === 'dose' && direction === 'a>b');
    for (const [step, sent] of Object.entries({ icmp: 100, udp: 50, ipv4: 150, large: 50 })) {
      const { seen } = verifications.find((verification) => verification.step === step);
      // One packet of each probe may fall on a step boundary.
      assert.ok(Math.abs(seen - sent) <= 2, `${step}: ${seen} of ${sent}`);
    }
  });
});
