import assert from 'node:assert/strict';
import { renderReports } from '../../../src/report/render-reports.ts';
import { renderTerminalSummary } from '../../../src/report/terminal-summary.ts';
import { flakyWanRun } from '../../golden/flaky-wan-run.ts';

const EVIL = 'a\u001b[31m\u0007\0\u009b1m\u202Eb';

describe('user-supplied text in reports', () => {
  const text = flakyWanRun(1);
  const checks = text.run.plan.checks.map((check) => ({ ...check, name: `${check.name}${EVIL}` }));
  const run = {
    ...text.run,
    command: ['chaos', EVIL],
    plan: { ...text.run.plan, about: EVIL, checks },
  };
  const page = { script: '', style: '' };
  const { files, report } = renderReports({ ...text, run, page });
  const summary = renderTerminalSummary(report, { color: false, reportPath: 'r.html' });

  for (const [name, written] of Object.entries({ ...files, terminal: summary })) {
    it(`contains no control characters in ${name}`, () => {
      assert.doesNotMatch(written, /[\0-\x08\x0b-\x1f\x7f-\x9f]/);
      if (name !== 'report.json') assert.doesNotMatch(written, /[\u202a-\u202e]/);
    });
  }
});
