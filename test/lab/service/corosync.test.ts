import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, measure, onlyReport, type ChaosRun } from '../run/chaos-run.ts';

const scenario = fileURLToPath(new URL('../../../scenarios/floating-ip.yml', import.meta.url));

function cut(cluster: string, fencing: string): Promise<ChaosRun> {
  const set = ['--set', `cluster=${cluster}`, '--set', `fencing=${fencing}`];
  return chaosRun(scenario, '--kernel', 'embedded', ...set);
}

describe('two corosync nodes with a floating address, when they do not hear each other', function () {
  this.timeout(600_000);

  it('have it twice without fencing: both believe to have the majority', async () => {
    const report = onlyReport(await cut('two-nodes', 'no-fencing'));
    assert.equal(report.verdict.outcome, 'fail');
    assert.ok(measure(report, 'twice') > 25);
    assert.ok(measure(report, 'split') > 25);
  });

  it('have it once with fencing: one turns the other off, and the same way again', async () => {
    const run = await cut('two-nodes', 'fencing');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.equal(measure(report, 'twice'), 0);
    assert.match(run.logs[0] ?? '', /power-cycled by node-a/);
    assert.equal(onlyReport(await cut('two-nodes', 'fencing')).digest, report.digest);
  });

  it('have it once with a quorum device: one of them has no majority', async () => {
    const run = await cut('quorum-device', 'no-fencing');
    const report = onlyReport(run);
    assert.equal(report.verdict.outcome, 'pass', run.output);
    assert.deepEqual([measure(report, 'twice'), measure(report, 'split')], [0, 0]);
  });
});

describe('three corosync members', function () {
  this.timeout(600_000);
  let run: ChaosRun;
  before(async () => {
    const path = fileURLToPath(new URL('corosync.yml', import.meta.url));
    run = await chaosRun(path, '--kernel', 'embedded');
  });

  it('are two majorities while one of them has not noticed that the others go on without it', () => {
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
  });

  it('do not tell what one believes that stands still', () => {
    const known = onlyReport(run).measures.find(({ name }) => name === 'known-still')?.value ?? 0;
    // until the next time that it is asked, every 500 ms, and does not answer
    assert.ok(known < 0.6, run.output);
    assert.match(run.logs[0] ?? '', /"signal":"cluster\.role\[\\"b\\"\]","value":null/);
  });
});
