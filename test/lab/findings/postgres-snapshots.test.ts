import assert from 'node:assert/strict';
import { assertBetween, getMeasure, scenarioRunner } from '../run/chaos-run.ts';

const runScenario = scenarioRunner('scenarios/postgres-snapshots.yml');

describe('PostgreSQL snapshots shipped over a WAN link @extended', function () {
  this.timeout(600_000);

  it('loses more than one interval of writes when site A fails during a transfer', async () => {
    // Site A fails 240 to 285 s after the first snapshot has arrived, and the second transfer starts after about 205 s.
    const report = await runScenario('--set', 'interval=5m', '--set', 'earliest=80%', '--set', 'latest=95%');
    // 10 MB take 80 s at 1 Mbit/s, plus the protocol overhead.
    assertBetween(report, 'transfer', 80_000, 100_000);
    assertBetween(report, 'incomplete', 1e6, 10e6);
    // The restored snapshot is one transfer old when it arrives. The timeline starts up to 3 s later.
    assertBetween(report, 'lost-span', 240_000 + 80_000, 285_000 + 100_000 + 3000);
    // The client writes once a second, or up to a tenth faster.
    const spanS = getMeasure(report, 'lost-span') / 1000;
    assertBetween(report, 'lost', spanS, 1.1 * spanS + 1);
    // The operator waits for 60 s, and the restore takes almost no lab time. The writes sample this once a second.
    assertBetween(report, 'outage', 59_000, 63_000);
    const [, longestMs] = report.measures.find(({ name }) => name === 'outage').bounds;
    assert.ok(longestMs >= 60_000 && longestMs <= 63_000, String(longestMs));
  });

  it('loses no write and has no outage when site A does not fail', async () => {
    const report = await runScenario('--set', 'interval=5m', '--no-faults');
    assert.ok(getMeasure(report, 'acknowledged') > 200);
    assert.equal(getMeasure(report, 'lost'), 0);
    assert.equal(getMeasure(report, 'outage'), 0);
  });
});
