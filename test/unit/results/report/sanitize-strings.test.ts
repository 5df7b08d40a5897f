import assert from 'node:assert/strict';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { renderTerminalSummary } from '../../../../src/results/report/terminal-summary.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const HOSTILE_TEXT = 'a\u001b[31m\u0007\0\u009b1m\u202Eb';

describe('user-supplied text in reports', () => {
  const source = flakyWanRun(1);
  const checks = source.run.plan.checks.map((check) => ({ ...check, name: `${check.name}${HOSTILE_TEXT}` }));
  const run = {
    ...source.run,
    command: ['chaos', HOSTILE_TEXT],
    plan: { ...source.run.plan, about: HOSTILE_TEXT, checks },
  };
  const page = { script: '', style: '' };
  const { files, report } = renderReports({ ...source, run, page });
  const summary = renderTerminalSummary(report, { color: false, reportPath: 'r.html' });

  for (const [name, written] of Object.entries({ ...files, terminal: summary })) {
    it(`contains no control characters in ${name}`, () => {
      assert.doesNotMatch(written, /[\0-\x08\x0b-\x1f\x7f-\x9f]/);
      if (name !== 'report.json') assert.doesNotMatch(written, /[\u202a-\u202e]/);
    });
  }
});
