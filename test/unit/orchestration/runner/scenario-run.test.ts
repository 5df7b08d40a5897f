import assert from 'node:assert/strict';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { toScenarioRun } from '../../../../src/orchestration/runner/scenario-run.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

describe('the result of run()', () => {
  const runFiles = flakyWanRun(1);
  const rendered = renderReports(runFiles);
  const createResult = (change = {}) => toScenarioRun({ ...rendered, directory: '/tmp/r/1', ...change }, '/tmp');

  it('has a summary with the failed checks and the report path', () => {
    const { summary, verdict, checks } = createResult();
    assert.equal(verdict.outcome, 'fail');
    assert.match(summary, /^FAIL {2}flaky-wan: /);
    for (const { name, outcome, expected, observed } of checks) {
      const isListed = summary.includes(`✗ ${name}\n    expected  ${expected}\n    observed  ${observed}\n`);
      assert.equal(isListed, outcome === 'fail', name);
    }
    assert.match(summary, /\nreproduce {2}chaos run .*\nreport {5}r\/1\/report\.json\n$/);
  });

  it('returns checks and measures by name', () => {
    const result = createResult();
    const [check] = result.checks;
    assert.equal(result.check(check.name), check);
    assert.equal(result.measure('dual-master[bursts]'), 5.737);
  });

  it('suggests a similar name for an unknown one', () => {
    const result = createResult();
    assert.throws(() => result.measure('dual-master[burst]'), /did you mean 'dual-master\[bursts\]'/);
    assert.throws(() => result.measure('x'), /available measures: 'dual-master\[bursts\]', /);
    assert.throws(() => result.check(`${result.checks[0].name}s`), /did you mean '/);
  });

  it('throws for a measure that is unknown or partly unknown', () => {
    const [first, ...others] = rendered.report.measures;
    const report = { ...rendered.report, measures: [{ ...first, value: null }, ...others] };
    assert.throws(() => createResult({ report }).measure(first.name), /the value of the measure .* is unknown/);
    const partial = { ...rendered.report, measures: [{ ...first, status: 'partial' }, ...others] };
    assert.throws(
      () => createResult({ report: partial }).measure(first.name),
      /the value of the measure .* is unknown/,
    );
  });

  it('throws for the checks and measures of an inconclusive run', () => {
    const truncated = renderReports({ ...runFiles, events: '', host: '' });
    const result = createResult(truncated);
    assert.equal(result.verdict.outcome, 'inconclusive');
    const [check] = result.checks;
    const message = /the (check|measure) .* has no reliable result\nINCONCLUSIVE {2}flaky-wan: /;
    assert.throws(() => result.check(check.name), message);
    assert.throws(() => result.measure('dual-master[bursts]'), message);
    assert.throws(() => result.measure('dual-mastr[bursts]'), /did you mean/);
  });
});
