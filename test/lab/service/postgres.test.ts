import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, measure, onlyReport, type ChaosRun } from '../run/chaos-run.ts';

const scenario = fileURLToPath(new URL('postgres.yml', import.meta.url));

describe('PostgreSQL across two sites with the warp clock', function () {
  this.timeout(900_000);
  let run: ChaosRun;
  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
  });

  it('has two primaries after a promotion, and one again after a rewind', () => {
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
    assert.ok(measure(onlyReport(run), 'two-primaries') > 10);
  });

  it('measures the writes that only the old primary has', () => {
    assert.ok(measure(onlyReport(run), 'parted') > 10_000);
  });
});
