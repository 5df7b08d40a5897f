import assert from 'node:assert/strict';
import { chaosRun, onlyReport, type ChaosRunResult, type TestReport } from './chaos-run.ts';

const SCENARIO = 'test/lab/run/scenarios/not-delivered.yml';

interface ReportWithVerification extends TestReport {
  readonly dose: { readonly outcome: string; readonly problems: readonly string[] };
  readonly faults: readonly (TestReport['faults'][number] & {
    readonly doses: readonly { readonly seen: number; readonly judged: string }[];
  })[];
}

describe('a run whose faults do not have the configured effect', function () {
  this.timeout(600_000);
  let run: ChaosRunResult;

  before(async () => {
    run = await chaosRun(SCENARIO, '--kernel', 'embedded', '--clock', 'warp');
  });

  it('is inconclusive although every check passes, and names the fault and the reason', () => {
    assert.equal(run.code, 2, run.output);
    const report = onlyReport(run) as ReportWithVerification;
    assert.deepEqual([...new Set(report.checks.map(({ outcome }) => outcome))], ['pass']);
    assert.equal(report.verdict.outcome, 'inconclusive');
    assert.equal(report.dose.outcome, 'not-delivered');
    const reason =
      /step 'refused' could not be injected on left: ip link set eth9 up: exit code 1: Cannot find device "eth9"/;
    assert.match(report.dose.problems.join('\n'), reason);
    assert.match(run.output, /Step 'refused' could not be injected on left: ip link set eth9 up/);
  });

  it('reports that no packet hit an idle fault', () => {
    const { faults } = onlyReport(run) as ReportWithVerification;
    const silent = faults.find(({ step }) => step === 'silent');
    assert.deepEqual(
      silent?.doses.map(({ seen, judged }) => `${seen} ${judged}`),
      ['0 nothing-met-it', '0 nothing-met-it'],
    );
  });
});
