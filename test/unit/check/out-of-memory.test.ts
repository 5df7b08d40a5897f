import assert from 'node:assert/strict';
import { renderReports } from '../../../src/report/render-reports.ts';
import { flakyWanRun } from '../../golden/flaky-wan-run.ts';

const full = { wall: 1, type: 'out-of-memory', guestMemoryMb: 2048, killed: ['ospfd'] };
const SAYS =
  /out of memory: the lab needs more than the embedded kernel's 2048 MB, and ospfd was killed \(add 'needs: \{memory: 4GB\}'/;

describe('a run that ran out of memory', () => {
  const { run, events, host } = flakyWanRun(1);
  const told = `${JSON.stringify(full)}\n${host}`;

  it('is inconclusive even if it completed', () => {
    const { outcome, reason } = renderReports({ run, events, host: told }).result;
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, SAYS);
  });

  it('reports the cause if it ended early', () => {
    const truncated = events.split('\n').slice(0, 10).join('\n');
    const { result, report } = renderReports({ run, events: `${truncated}\n`, host: told });
    assert.equal(result.outcome, 'inconclusive');
    assert.equal(result.endReason, 'lab-failed');
    assert.match(result.reason, SAYS);
    assert.match(JSON.stringify(report), SAYS);
  });
});
