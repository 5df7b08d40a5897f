import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from '../run/chaos-run.ts';
import { assertMatchesReference, getEpochMs, parseEventLog, getSignalSteps, valueAt } from './signal-steps.ts';
import { crossCheckSeeds } from './cross-check-seeds.ts';

const toRstpState = (state) => (['learning', 'forwarding', null].includes(state) ? state : 'discarding');

describe('Open vSwitch RSTP', function () {
  this.timeout(600_000);

  it('converges in less than a second after a carrier loss, and in three hellos after a black hole', async () => {
    const run = await chaosRun('scenarios/rstp-cut.yml', '--kernel', 'embedded');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.ok(getMeasure(report, 'cut-blackout') < 1);
    assert.ok(getMeasure(report, 'silent-blackout') > 2.9);
  });

  for (const seed of crossCheckSeeds) {
    describe(`under flapping, seed ${seed}`, () => {
      let run, events;
      before(async () => {
        run = await chaosRun('test/lab/observe/rstp/flaps.yml', '--kernel', 'embedded', '--seed', String(seed));
        events = parseEventLog(run.logs[0]);
      });

      it('reports the port states that the datapath has logged', () => {
        const log = run.serviceLogs['sw3/ovs-vswitchd.log'];
        for (const port of ['eth2', 'eth3']) {
          const line = new RegExp(`^(\\S+) port ${port}: RSTP state changed from \\w+ to (\\w+)`, 'gm');
          const reference = [...log.matchAll(line)].map(([, stamp, state]) => ({
            value: toRstpState(state.toLowerCase()),
            ms: Date.parse(stamp) - getEpochMs(events),
          }));
          const observed = getSignalSteps(events, `tree.state["sw3","${port}"]`).map(({ value, ms }) => ({
            value: toRstpState(value),
            ms,
          }));
          assertMatchesReference(observed, reference, {
            label: port,
            untilMs: 33_000,
            resolutionMs: 40,
            // The datapath logs only the states that it applies. The database can also show a brief state in between,
            // such as a designated port that discards until its neighbor agrees.
            referenceResolutionMs: 5,
          });
        }
      });

      it('is unknown while a daemon is frozen or dead, and known again afterward', () => {
        const signals = ['tree.root', 'tree.forwarding', 'tree.sw3.root-port', 'tree.state["sw3","eth3"]'];
        const valuesAt = (seconds) => signals.map((signal) => valueAt(events, signal, seconds));
        for (const seconds of [35.1, 38.9, 41.1, 43.9, 46.1, 47.9, 54.1]) {
          assert.deepEqual(valuesAt(seconds), [null, null, null, null], `at ${seconds} s`);
        }
        for (const seconds of [39.1, 61.9, Infinity]) {
          assert.deepEqual(valuesAt(seconds), ['sw1', 7, 'eth2', 'blocking'], `at ${seconds} s`);
        }
        assert.deepEqual(valuesAt(67.9), ['sw2', 3, 'eth3', 'forwarding'], 'the root has no power');
      });
    });
  }
});
