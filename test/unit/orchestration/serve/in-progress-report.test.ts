import assert from 'node:assert/strict';
import { evaluateLogs } from '../../../../src/results/report/render-reports.ts';
import { readEvents } from '../../../../src/results/check/log/read-log.ts';
import { toInProgressReport } from '../../../../src/orchestration/serve/in-progress-report.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const { run, events, host } = flakyWanRun(1);
const lines = events.split('\n');

describe('a run in progress', () => {
  // At 100 %, everything is written except the runner's final record.
  for (const fraction of [0, 0.1, 0.5, 0.9, 1]) {
    it(`has no result after ${String(fraction * 100)} % of its events`, () => {
      const text = lines.slice(0, Math.floor(lines.length * fraction)).join('\n');
      const { report, result } = evaluateLogs({
        run,
        host,
        digest: '',
        isInProgress: true,
        events: readEvents(`${text}\n`).records,
      });
      const shown = toInProgressReport(report, result);
      assert.equal(shown.verdict.outcome, 'inconclusive');
      assert.equal(shown.verdict.reason, 'the run is still in progress');
      assert.equal(shown.verdict.answer, undefined);
      for (const { outcome } of shown.checks) assert.match(outcome, /^(?:fail|inconclusive)$/);
      assert.ok(shown.notes.every((note) => !note.startsWith('It is not known')));
    });
  }
});
