import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

const HELLO_S = 2;
const MAX_AGE_S = 20;
const FORWARD_DELAY_S = 15;
/** the kernel's timer wheel rounds up: 1500 ticks by at most 64 */
const TIMER_LATE_S = 0.64;
/** one of two ends that lose their carrier at once may be told a second later (linkwatch) */
const CARRIER_LATE_S = 1;
/** A packet that waits in its sender's ARP queue until the port forwards still counts if it arrives within this time. */
const PROBE_TIMEOUT_S = 1;
const WARP = ['--kernel', 'embedded', '--clock', 'warp'];

/**
 * A ring of three switches with one blocked port; the link from the root to the switch that has it is cut. Times of
 * port states are exact in the warp clock; what may vary is where in a hello interval the cut falls. IEEE 802.1D-1998 8.10.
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
    assert.ok(
      getMeasure(report, 'blackout') >= seconds - PROBE_TIMEOUT_S,
      'the user outage should be about as long',
    );
  });

  it('takes twice the forward delay to recover from a carrier loss, which the report shows', async () => {
    const run = await chaosRun('scenarios/stp-carrier-cut.yml', ...WARP);
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    const seconds = getMeasure(report, 'not-forwarding');
    const max = 2 * (FORWARD_DELAY_S + TIMER_LATE_S) + CARRIER_LATE_S;
    assert.ok(seconds >= 2 * FORWARD_DELAY_S && seconds <= max, `${seconds} s`);
    assert.ok(
      getMeasure(report, 'blackout') >= seconds - PROBE_TIMEOUT_S,
      'the user outage should be about as long',
    );
    const carrierCheck = report.checks.find(
      (c) => c.name === 'the link loses its carrier within 100 ms',
    );
    assert.equal(carrierCheck?.outcome, 'pass');
  });
});
