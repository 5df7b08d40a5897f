import assert from 'node:assert/strict';
import { fileURLToPath } from 'node:url';
import { chaosRun, getMeasure, onlyReport, type ChaosRunResult } from '../run/chaos-run.ts';

function runScenario(name: string): Promise<ChaosRunResult> {
  return chaosRun(fileURLToPath(new URL(`results/${name}.yml`, import.meta.url)), '--kernel', 'embedded');
}

describe('probe results', function () {
  this.timeout(600_000);
  let run: ChaosRunResult;
  before(async () => {
    run = await runScenario('results');
  });

  for (const [name, outcome, note] of [
    ['missing', 'inconclusive', /node client: .*no-such-tool/],
    ['interpreter', 'inconclusive', /\/check needs the interpreter \/bin\/no-such-shell/],
    ['piped', 'inconclusive', /no-such-tool: not found/],
    ['source', 'inconclusive', /does not have the address/],
    ['count', 'inconclusive', /no-such-tool/],
    ['health', 'fail', /exit code 3, expected 0; last output: "no quorum"/],
    ['hangs', 'fail', /timeout; last output: "waiting"/],
  ] as const) {
    it(`makes the check "${name}" ${outcome}, with the reason`, () => {
      const check = onlyReport(run).checks.find((candidate) => candidate.name === name);
      assert.equal(check?.outcome, outcome, run.output);
      assert.match(check.notes[0], note);
    });
  }

  it('logs a repeated failure once, with its exit code', () => {
    assert.equal(run.logs[0].match(/"request-failed","probe":"health".*"exitCode":3/g)?.length, 1);
  });

  it('shows latency spikes in the p99 and not in the median', () => {
    const report = onlyReport(run);
    assert.ok(getMeasure(report, 'ping-p50') < 1);
    for (const name of ['ping-p99', 'echo-p99']) {
      assert.ok(Math.abs(getMeasure(report, name) - 60) < 2, `${name}: ${getMeasure(report, name)} ms`);
    }
  });

  it('measures a 2 s outage as 2 s', () => {
    assert.ok(Math.abs(getMeasure(onlyReport(run), 'outage') - 2) <= 0.051);
  });

  it('shows the exit code and the output when the lab never becomes ready', async () => {
    const { reason } = onlyReport(await runScenario('never-ready')).verdict;
    assert.match(reason, /exit code 3, expected 0; last output: "no quorum"/);
  });
});
