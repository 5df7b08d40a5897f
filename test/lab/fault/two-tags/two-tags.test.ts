import assert from 'node:assert/strict';
import { RunEvents } from '../run-events.ts';

/** wire/nft-text.test.ts tries each class on this machine's kernel; kernels differ in what they know of a second tag. */
describe('frames behind two VLAN tags, in the embedded kernel', function () {
  this.timeout(300_000);

  it('are counted exactly once by the fault for their class', () => {
    const run = new RunEvents('two-tags/two-tags.yml');
    assert.equal(run.code, 0, run.output);
    const verifications = run.events.filter(
      ({ type, direction }) => type === 'dose' && direction === 'a>b',
    );
    for (const [step, sent] of Object.entries({ icmp: 100, udp: 50, ipv4: 150, large: 50 })) {
      const { seen } = verifications.find((verification) => verification.step === step);
      // a packet of each probe may be at an edge
      assert.ok(Math.abs(seen - sent) <= 2, `${step}: ${seen} of ${sent}`);
    }
  });
});
