import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, onlyReport, type ChaosRunResult } from '../run/chaos-run.ts';

function runScenario(name: string): Promise<ChaosRunResult> {
  const scenario = fileURLToPath(new URL(`built-in/${name}.yml`, import.meta.url));
  return chaosRun(scenario, '--kernel', 'embedded', '--clock', 'warp');
}

describe('MariaDB servers in a scenario with a start date', function () {
  this.timeout(900_000);
  let run: ChaosRunResult;
  before(async () => {
    run = await runScenario('databases');
  });

  it('replicates a row that an exec line inserted', () => {
    assert.equal(onlyReport(run).verdict.outcome, 'pass', run.output);
  });

  it('restarts a crashed Galera member at its last transaction', () => {
    const [, committed] = /^wsrep_last_committed\s+(\d+)/m.exec(run.serviceLogs['member/exec.log']);
    assert.ok(Number(committed) >= 3);
    const position = new RegExp(`Recovered the Galera position (?!0{8})[\\da-f-]+:${committed}\\b`);
    assert.match(run.serviceLogs['member/mariadb.log'], position);
    assert.doesNotMatch(run.serviceLogs['member/mariadb.log'], /cluster at position 0{8}/);
  });

  it("starts at the scenario's date, at which the certificate is valid", () => {
    assert.match(run.serviceLogs['replica/exec.log'], /^2031-06-01$/m);
    assert.doesNotMatch(run.logs[0], /certificate/);
  });
});

describe('a lab with ignored settings', function () {
  this.timeout(900_000);

  it('is inconclusive, and its event log names each setting', async () => {
    const run = await runScenario('ignored');
    assert.equal(run.code, 2, run.output);
    assert.match(onlyReport(run).verdict.reason, /replaces acme\/nettools:1 and ignores BOND_MODE/);
    const events = run.logs[0]
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line));
    const keys = events.filter(({ otherLab }) => otherLab).map(({ key }) => key);
    assert.deepEqual(keys, ['env', 'date', 'cmd']);
  });
});
