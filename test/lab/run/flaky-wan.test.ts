import assert from 'node:assert/strict';
import { chaosRun, getMeasure, onlyReport } from './chaos-run.ts';

describe('flaky-wan on real daemons', function () {
  this.timeout(600_000);
  let run: Awaited<ReturnType<typeof chaosRun>>;

  before(async () => {
    const warp = ['--kernel', 'embedded', '--clock', 'warp'];
    run = await chaosRun('scenarios/flaky-wan.yml', '--seed', '1', ...warp);
  });

  it('makes both firewalls master for a while', () => {
    const report = onlyReport(run);
    assert.match(report.verdict.outcome, /^(pass|fail)$/, run.output);
    assert.equal(run.code, report.verdict.outcome === 'pass' ? 0 : 1);
    // Site B receives nothing for 45 s, and its firewall takes over in less than 4 s. The effect of burst loss is
    // random.
    assert.ok(getMeasure(report, 'dual-master[deaf]') > 41);
  });
});
