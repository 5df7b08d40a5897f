import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

const HELLO_S = 2;
const MAX_AGE_S = 20;
const FORWARD_DELAY_S = 15;
/** The kernel's timer wheel rounds 1500 ticks up by at most 64. */
const TIMER_LATE_S = 0.64;
/** When two ends lose their carrier together, one may be notified a second later (linkwatch). */
const CARRIER_LATE_S = 1;
/** A packet that waits in its sender's ARP queue until the port forwards still counts if it arrives within this time. */
const PROBE_TIMEOUT_S = 1;
const WARP = ['--kernel', 'embedded', '--clock', 'warp'];

/**
 * A ring of three switches has one blocked port, and the link from the root to that port's switch is cut. With the warp
 * clock, port state times are exact. Only the position of the cut within a hello interval varies. See IEEE 802.1D-1998,
 * section 8.10.
 */
describe('a cut in a ring of STP switches', function () {
  this.timeout(600_000);

  it('takes max_age plus twice the forward delay to recover from a silent cut', async () => {
    const run = await chaosRun('scenarios/stp-silent-cut.yml', ...WARP);
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    const seconds = getMeasure(report, 'not-forwarding');
    const min = MAX_AGE_S + 2 * FORWARD_DELAY_S - HELLO_S;
    assert.ok(seconds >= min && seconds <= min + 2 * HELLO_S, `${seconds} s`);
    assert.ok(getMeasure(report, 'blackout') >= seconds - PROBE_TIMEOUT_S, 'the user outage should be about as long');
  });

  it('takes twice the forward delay to recover from a carrier loss, which the report shows', async () => {
    const run = await chaosRun('scenarios/stp-carrier-cut.yml', ...WARP);
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    const seconds = getMeasure(report, 'not-forwarding');
    const max = 2 * (FORWARD_DELAY_S + TIMER_LATE_S) + CARRIER_LATE_S;
    assert.ok(seconds >= 2 * FORWARD_DELAY_S && seconds <= max, `${seconds} s`);
    assert.ok(getMeasure(report, 'blackout') >= seconds - PROBE_TIMEOUT_S, 'the user outage should be about as long');
    const carrierCheck = report.checks.find((c) => c.name === 'the link loses its carrier within 100 ms');
    assert.equal(carrierCheck?.outcome, 'pass');
  });
});
