import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport, type ChaosRunResult } from '../run/chaos-run.ts';

const scenario = fileURLToPath(new URL('etcd.yml', import.meta.url));

describe('an etcd cluster with the warp clock', function () {
  this.timeout(600_000);
  let run: ChaosRunResult;
  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
  });

  it('elects a new leader, and its members return with their data', () => {
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
    assert.ok(getMeasure(onlyReport(run), 'elections') >= 3);
  });

  it('reports cluster-wide signals as unknown while a member is paused', () => {
    assert.match(run.logs[0] ?? '', /"signal":"db.leaders","value":null/);
  });

  it('repeats the run identically', async () => {
    const secondRun = await chaosRun(scenario, '--kernel', 'embedded');
    assert.equal(onlyReport(secondRun).digest, onlyReport(run).digest);
  });
});
