import assert from 'node:assert/strict';
import { renderReports } from '../../../../src/results/report/render-reports.ts';
import { flakyWanRun } from '../../../golden/flaky-wan-run.ts';

const outOfMemory = { wall: 1, type: 'out-of-memory', guestMemoryMb: 2048, killed: ['ospfd'] };
const EXPECTED_MESSAGE =
  /out of memory: the lab needs more than the embedded kernel's 2048 MB, and ospfd was killed \(add 'needs: \{memory: 4GB\}'/;

describe('a run that ran out of memory', () => {
  const { run, events, host } = flakyWanRun(1);
  const hostLog = `${JSON.stringify(outOfMemory)}\n${host}`;

  it('is inconclusive even if it completed', () => {
    const { outcome, reason } = renderReports({ run, events, host: hostLog }).result;
    assert.equal(outcome, 'inconclusive');
    assert.match(reason, EXPECTED_MESSAGE);
  });

  it('reports the cause if it ended early', () => {
    const truncated = events.split('\n').slice(0, 10).join('\n');
    const { result, report } = renderReports({ run, events: `${truncated}\n`, host: hostLog });
    assert.equal(result.outcome, 'inconclusive');
    assert.equal(result.endReason, 'lab-failed');
    assert.match(result.reason, EXPECTED_MESSAGE);
    assert.match(JSON.stringify(report), EXPECTED_MESSAGE);
  });
});
