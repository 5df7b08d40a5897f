import assert from 'node:assert/strict';
import { chaosRun, measure, onlyReport } from './chaos-run.ts';

/** Three adverts of 300 ms and a skew, less what has passed of the first: RFC 5798 6.1 */
const MASTER_DOWN_S = [0.78, 1.09] as const;
const DEAD_S = 3;

describe('scenarios/vrrp-silent-cut.yml, which needs no embedded kernel', function () {
  this.timeout(600_000);

  it('passes on the host kernel', async () => {
    const run = await chaosRun('scenarios/vrrp-silent-cut.yml', '--kernel', 'host');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    // a host that is busy makes both longer
    assert(measure(report, 'outage') > MASTER_DOWN_S[0] - 0.05, run.output);
    assert(measure(report, 'dual-master') > 0, run.output);
  });

  it('passes in the embedded kernel, with times that match the VRRP timers', async () => {
    const run = await chaosRun('scenarios/vrrp-silent-cut.yml', '--kernel', 'embedded');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    const outageS = measure(report, 'outage');
    const [least, most] = MASTER_DOWN_S;
    assert(outageS > least - 0.03 && outageS < most + 0.03, `${outageS} s`);
    // until the first advert after the link is back
    const dualS = measure(report, 'dual-master');
    assert(dualS > DEAD_S - most - 0.01 && dualS < DEAD_S - least + 0.31, `${dualS} s`);
  });
});
