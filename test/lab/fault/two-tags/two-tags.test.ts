import assert from 'node:assert/strict';
import { chaosRun } from '../../run/chaos-run.ts';

/** wire/nft-text.test.ts tries each class on this machine's kernel; kernels differ in what they know of a second tag. */
describe('frames behind two VLAN tags, in the embedded kernel', function () {
  this.timeout(300_000);

  it('meet the faults of their class, once each', async () => {
    const run = await chaosRun('test/lab/fault/two-tags/two-tags.yml', '--clock', 'warp');
    assert.equal(run.code, 0, run.output);
    const doses = run.logs[0]
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
      .filter(({ type, direction }) => type === 'dose' && direction === 'a>b');
    for (const [step, sent] of Object.entries({ icmp: 100, udp: 50, ipv4: 150, large: 50 })) {
      const { seen } = doses.find((dose) => dose.step === step);
      // a packet of each probe may be at an edge
      assert.ok(Math.abs(seen - sent) <= 2, `${step}: ${seen} of ${sent}`);
    }
  });
});
