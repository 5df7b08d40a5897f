import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport, type ChaosRunResult } from '../run/chaos-run.ts';

const scenario = fileURLToPath(new URL('redis.yml', import.meta.url));

describe('Redis with Sentinel across two sites with the warp clock', function () {
  this.timeout(900_000);
  let run: ChaosRunResult;
  before(async () => {
    run = await chaosRun(scenario, '--kernel', 'embedded');
  });

  it('has two masters until the old one learns of the new one', () => {
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
    assert.ok(getMeasure(onlyReport(run), 'two-masters') > 10);
    assert.ok(getMeasure(onlyReport(run), 'unreplicated') > 0);
  });
});
