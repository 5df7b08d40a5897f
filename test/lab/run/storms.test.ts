import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

const WARP = ['--kernel', 'embedded', '--clock', 'warp'];

/** Checks the results of experiments 5 and 6 in docs/case-studies that do not depend on the seed. */
describe('a broadcast storm on real bridges and daemons', function () {
  this.timeout(600_000);

  it('causes heavy loss in a flat VLAN at twice the trunk rate, and circulates ten frames forever in a loop', async () => {
    const run = await chaosRun(
      'scenarios/flat-vlan-storm.yml',
      '--set',
      'rate=2500/s',
      '--set',
      'trunk=1mbit',
      ...WARP,
    );
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.ok(getMeasure(report, 'not-served[storm]') > 30, 'users should lose packets for most of the storm');
    assert.ok(getMeasure(report, 'amplification[storm]') < 1.5, 'there should be no loop');
    // Each of the ten frames crosses a segment hundreds of times per second.
    assert.ok(getMeasure(report, 'amplification[deaf]') > 500, 'there should be a loop');
  });

  it('crosses VXLAN at up to the link rate, and is stopped by storm control on one port', async () => {
    const storm = ['scenarios/vxlan-storm.yml', '--set', 'rate=1500/s', '--set', 'dci=500kbit', ...WARP];
    const uncontrolled = await chaosRun(...storm);
    const report = onlyReport(uncontrolled);
    assert.equal(report.verdict.outcome, 'pass', uncontrolled.output);
    // A tunneled frame has 150 bytes, which allows 417 per second, plus a burst after the underlay was down.
    const crossing = getMeasure(report, 'storm-at-site-b');
    assert.ok(crossing > 400 && crossing < 500, String(crossing));
    assert.ok(getMeasure(report, 'not-served') > 50, 'users between the sites should see an outage');
    assert.ok(getMeasure(report, 'underlay-downs') > 0, 'the underlay should fail');
    // At over three times the link rate, three consecutive VRRP advertisements are soon lost.
    assert.ok(getMeasure(report, 'dual-master') > 0, 'the gateway pair should have two masters');
    const controlledRun = await chaosRun(...storm, '--set', 'control=100');
    const controlled = onlyReport(controlledRun);
    assert.equal(controlled.verdict.outcome, 'pass', controlledRun.output);
    assert.deepEqual(
      ['not-served', 'dual-master', 'underlay-downs'].map((name) => getMeasure(controlled, name)),
      [0, 0, 0],
    );
  });
});
