import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

/**
 * Three intervals of 300 ms plus the skew time, minus the elapsed part of the first interval (RFC 5798, section 6.1).
 */
const MASTER_DOWN_S = [0.78, 1.09] as const;
/** The duration of the cut in the scenario. */
const CUT_S = 3;

describe('scenarios/vrrp-silent-cut.yml, which needs no embedded kernel', function () {
  this.timeout(600_000);

  it('passes on the host kernel', async () => {
    const run = await chaosRun('scenarios/vrrp-silent-cut.yml', '--kernel', 'host');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    // A busy host makes both values larger.
    assert(getMeasure(report, 'outage') > MASTER_DOWN_S[0] - 0.05, run.output);
    assert(getMeasure(report, 'dual-master') > 0, run.output);
  });

  it('passes in the embedded kernel, with times that match the VRRP timers', async () => {
    const run = await chaosRun('scenarios/vrrp-silent-cut.yml', '--kernel', 'embedded');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    const outageS = getMeasure(report, 'outage');
    const [min, max] = MASTER_DOWN_S;
    assert(outageS > min - 0.03 && outageS < max + 0.03, `${outageS} s`);
    // Two masters remain until the first advertisement after the link recovers.
    const dualS = getMeasure(report, 'dual-master');
    assert(dualS > CUT_S - max - 0.01 && dualS < CUT_S - min + 0.31, `${dualS} s`);
  });
});
